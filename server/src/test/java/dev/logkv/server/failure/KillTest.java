package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.failure.KillModel.Operation;
import dev.logkv.server.failure.KillProgram.Fault;
import dev.logkv.server.testing.ChildServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills a server under pipelining clients, again and again on one store. After each restart, every
 * client's keys must be exactly those after its acknowledged operations and some prefix of the
 * others, and the shared accounts must reflect exactly these operations.
 */
@Tag("slow")
@Tag("portable")
class KillTest {
    private static final long SEED = Effort.seed(1);

    private static final int OPERATIONS_PER_KILL_MAX = Effort.of(1_500, 6_000);
    private static final int CLIENTS = 50;
    private static final int PIPELINE_MAX = 16;

    @TempDir Path directory;

    private final List<Writer> writers = IntStream.range(0, CLIENTS).mapToObj(Writer::new).toList();
    private final AtomicLong acknowledged = new AtomicLong();
    private long recoveredUnacknowledged;

    @ParameterizedTest(name = "sync={0}")
    @ValueSource(booleans = {false, true})
    void restart_afterKills_hasEveryAcknowledgedWriteAndNoPartialTransaction(boolean sync)
            throws IOException {
        var random = new SplittableRandom(sync ? -SEED : SEED);
        int kills = 0;
        for (Budget budget = Budget.startShare(1, 2); budget.allows(kills); kills++) {
            long killAt =
                    acknowledged.get()
                            + random.nextInt(OPERATIONS_PER_KILL_MAX / 3, OPERATIONS_PER_KILL_MAX);
            try (ChildServer server = start(sync, Fault.NONE)) {
                try (var client = new RespClient(server.address())) {
                    check(client);
                }
                load(server, killAt, random);
            }
            assertThat(acknowledged).as("the operations").hasValueGreaterThanOrEqualTo(killAt);
        }
        checkStore();
        System.out.printf(
                Locale.ROOT,
                "kill -9, sync %s: %d kills, %,d operations acknowledged, %,d more recovered, seed %d\n",
                sync,
                kills,
                acknowledged.get(),
                recoveredUnacknowledged,
                SEED);
    }

    @Test
    void check_seededLostWrite_fails() throws IOException {
        assertDetected(Fault.LOST_WRITE, "no prefix of its unacknowledged operations");
    }

    @Test
    void check_seededPartialTransaction_fails() throws IOException {
        assertDetected(Fault.PARTIAL_TRANSACTION, "the balance of account:0");
    }

    private void assertDetected(Fault fault, String message) throws IOException {
        try (ChildServer server = start(false, fault)) {
            load(server, 500, new SplittableRandom(1));
        }
        assertThatThrownBy(this::checkStore)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(message);
    }

    private ChildServer start(boolean sync, Fault fault) throws IOException {
        return new ChildServer(
                KillProgram.class,
                List.of("-Xmx256m"),
                directory.toString(),
                Boolean.toString(sync),
                fault.name());
    }

    /** Runs all clients until the server dies. The one that reaches a total count kills it. */
    private void load(ChildServer server, long killAt, SplittableRandom random) {
        var runs = new ArrayList<Runnable>();
        for (Writer writer : writers) {
            var client = new RespClient(server.address());
            SplittableRandom own = random.split();
            runs.add(() -> writer.run(client, own, server, killAt));
        }
        try (var threads = Executors.newCachedThreadPool()) {
            runs.stream()
                    .map(run -> CompletableFuture.runAsync(run, threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Restarts in this JVM, which saves starting a child that is never killed. */
    private void checkStore() {
        try (var server = LogKVServer.start(directory, ServerOptions.builder().port(0).build());
                var client = new RespClient(server.address())) {
            check(client);
        }
    }

    private void check(RespClient client) {
        long keys = 0;
        for (Writer writer : writers) {
            keys += writer.recover(client);
        }
        for (int i = 0; i < KillModel.ACCOUNTS; i++) {
            int account = i;
            String balance = client.run("GET account:" + account);
            keys += balance.equals("nil") ? 0 : 1;
            assertThat(Long.parseLong(balance.replace("nil", "0")))
                    .as("the balance of account:%s", account)
                    .isEqualTo(writers.stream().mapToLong(w -> w.model.transferred(account)).sum());
        }
        assertThat(client.run("DBSIZE")).as("DBSIZE").isEqualTo(":" + keys);
        assertThat(client.list("KEYS", "*")).hasSize((int) keys);
    }

    private final class Writer {
        final int number;
        final KillModel model;
        final ArrayDeque<Operation> unacknowledged = new ArrayDeque<>();

        Writer(int number) {
            this.number = number;
            this.model = new KillModel(number);
        }

        void run(RespClient client, SplittableRandom random, ChildServer server, long killAt) {
            try (client) {
                while (true) {
                    for (int i = random.nextInt(PIPELINE_MAX); i >= 0; i--) {
                        Operation operation = model.next(random);
                        unacknowledged.add(operation);
                        operation.commands().forEach(c -> client.send((Object[]) c.split(" ")));
                    }
                    while (!unacknowledged.isEmpty()) {
                        if (!isAcknowledged(client, unacknowledged.getFirst())) {
                            return;
                        }
                        unacknowledged.remove().effect().run();
                        if (acknowledged.incrementAndGet() == killAt) {
                            server.close();
                        }
                    }
                }
            } catch (UncheckedIOException e) {
                // The server is dead. The test checks that it lived until it was killed.
            }
        }

        boolean isAcknowledged(RespClient client, Operation operation) {
            for (String command : operation.commands()) {
                String reply = client.read();
                if (reply.equals("closed")) {
                    return false;
                }
                assertThat(reply).as(command).doesNotContainPattern("(^|\\[| )-[A-Z]");
            }
            return true;
        }

        /** Advances the model to the recovered state, and returns the number of its keys. */
        int recover(RespClient client) {
            Map<String, Object> actual = model.read(client);
            while (!actual.equals(model.expected())) {
                assertThat(unacknowledged)
                        .as(
                                "seed %s: client %s has the state of no prefix of its unacknowledged operations",
                                SEED, number)
                        .isNotEmpty();
                unacknowledged.remove().effect().run();
                recoveredUnacknowledged++;
            }
            unacknowledged.clear();
            return actual.size();
        }
    }
}
