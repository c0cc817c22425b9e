package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a server whose host has no memory or no threads for a while. */
@Timeout(120)
@Tag("slow")
@Tag("portable")
class ShortageTest {
    private static final Allocations LOADER = new Allocations();
    private static final long SEED = Long.getLong("logkv.shortage.seed", 1);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @SuppressWarnings("unchecked") // the class is that of another loader
    void allocation_fails_noClientHangsAndNothingIsHalfDone(int ioThreads) throws Exception {
        Object run = LOADER.loadClass(ShortageRun.class.getName()).getConstructor().newInstance();
        ((BiConsumer<Long, Integer>) run).accept(SEED + ioThreads, ioThreads);
    }

    @Test
    void thread_cannotStart_errorsSaySoAndTheCommandsWorkLater(@TempDir Path temp)
            throws IOException {
        var isLimited = new AtomicBoolean();
        InheritableThreadLocal<Boolean> limit = limitThreads(isLimited);
        Path users =
                Files.writeString(temp.resolve("users.acl"), "user default on nopass ~* &* +@all");
        ServerOptions options = ServerOptions.builder().port(0).ioThreads(2).aclFile(users).build();
        try (LogKV store = LogKV.inMemory();
                LogKVServer server = LogKVServer.start(store, options)) {
            isLimited.set(true);
            try (var client = new RespClient(server.address())) {
                assertThat(client.run("SET k v")).isEqualTo("+OK");
                assertThat(client.run("SAVE")).contains("cannot start a thread");
                assertThat(client.run("ACL LOAD")).contains("cannot start a thread");
                assertThat(client.run("KV.COMPACT START")).doesNotStartWith("-");
                assertThat(client.run("KV.COMPACT STATUS"))
                        .contains("failed", "cannot start a thread");

                isLimited.set(false);
                assertThat(client.run("SAVE")).isEqualTo("+OK");
                assertThat(client.run("ACL LOAD")).isEqualTo("+OK");
                assertThat(client.run("KV.COMPACT START")).doesNotStartWith("-");
                client.runUntil("KV.COMPACT STATUS", status -> status.contains("state, done"));
                assertThat(client.run("GET k")).isEqualTo("v");
            } finally {
                isLimited.set(false);
            }
        } finally {
            limit.remove();
        }
    }

    /**
     * Fails the threads that the server creates, for this thread and those that descend from it.
     */
    private static InheritableThreadLocal<Boolean> limitThreads(AtomicBoolean isLimited) {
        var limit =
                new InheritableThreadLocal<Boolean>() {
                    @Override
                    protected Boolean childValue(Boolean parent) {
                        if (isLimited.get()) {
                            throw new OutOfMemoryError("unable to create native thread");
                        }
                        return parent;
                    }
                };
        limit.set(true);
        return limit;
    }
}
