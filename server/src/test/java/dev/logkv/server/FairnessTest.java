package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.server.acl.UserSource;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.lane.LocalBackend;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.Node;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.StoreCommitter;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests clients that together need more than the 4 MiB for all input, or for all output. The test's
 * thread is the event loop, and there is no time but its ticks.
 */
@Tag("slow")
@Tag("portable")
class FairnessTest {
    private static final int CROWD = 40;
    private static final int PIECE_BYTES = 20_000;
    private static final String VALUE = "v".repeat(150_000);
    private static final String SET = request("SET", "k", VALUE);
    private static final String GET = request("GET", "k");
    private static final String LARGEST = VALUE.repeat(8);
    private static final String GET_LARGEST = request("KV.GET", "b", "k");
    private static final String OK = "+OK\r\n";
    private static final String REPLY = "$" + VALUE.length() + "\r\n" + VALUE + "\r\n";

    private final LogKV store = LogKV.inMemory();
    private final Loop loop = new Loop();
    private final List<Peer> peers = new ArrayList<>();
    private long millis;
    private final Node node =
            Node.create(
                    loop,
                    null,
                    null,
                    Limits.of(1000, 16 << 20, Long.MAX_VALUE, 0),
                    ServerOptions.defaults().newDiskBound(),
                    () -> Instant.ofEpochMilli(millis),
                    UserSource.OPEN);
    private final Core core =
            new Core(
                    node,
                    new LocalBackend(store, new StoreCommitter(store, Durability.BUFFERED)),
                    null);

    @BeforeEach
    void start() {
        CoreTest.declareCommands(core);
        core.start();
    }

    @AfterEach
    void stop() {
        peers.forEach(Peer::abort);
        run();
        assertThat(node.clients().bufferedBytes()).isZero();
        core.close();
        loop.close();
        store.close();
    }

    @Test
    void requests_ofEveryShapeAtOnce_allSucceed() {
        List<Peer> single = connect(CROWD, SET);
        List<Peer> pipelines = connect(10, SET + SET);
        List<Peer> arguments = connect(10, request("EXISTS", VALUE, VALUE, VALUE));
        List<Peer> transactions = connect(10, "MULTI\r\n" + SET + SET + SET + "DISCARD\r\n");
        run();

        assertOutput(single, OK);
        assertOutput(pipelines, OK + OK);
        assertOutput(arguments, ":0\r\n");
        assertOutput(transactions, OK + "+QUEUED\r\n".repeat(3) + OK);
    }

    @Test
    void transactions_thatEachNeedMostOfTheMemory_runInTurn() {
        List<Peer> all = connect(3, "MULTI\r\n" + SET.repeat(19) + "DISCARD\r\n");
        run();

        assertOutput(all, OK + "+QUEUED\r\n".repeat(19) + OK);
    }

    @Test
    void writers_duringAPause_waitWithoutDelayingSmallRequests() {
        node.clients().setIdleSecondsMax(1);
        node.pause().start(Long.MAX_VALUE / 4, false);
        List<Peer> writers = connect(CROWD, SET);
        tick(30);
        millis += 2000;
        node.clients().closeIdle();

        List<Peer> small = connect(1, "PING\r\n" + request("EXISTS", "k".repeat(10_000)));
        List<Peer> tooLarge = connect(1, "*1\r\n$999999999\r\n");
        run();
        assertOutput(small, "+PONG\r\n:0\r\n");
        assertThat(tooLarge.getFirst().output).startsWith("-ERR Protocol error: invalid bulk");
        node.pause().end();
        run();
        assertOutput(writers, OK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "v"})
    void senders_thatStallOrTrickle_yieldAndAreClosedOnlyForTheirMemory(String trickle) {
        List<Peer> stalled = connect(CROWD, SET.substring(0, 140_000));
        run();
        List<Peer> healthy = connect(1, request("EXISTS", VALUE.repeat(6)));
        for (int i = 0; i < 120; i++) {
            stalled.forEach(peer -> peer.send(trickle));
            tick(1);
        }

        assertOutput(healthy, ":0\r\n");
        assertThat(stalled)
                .anyMatch(peer -> peer.output.indexOf("-OOM this connection holds") == 0)
                .anyMatch(peer -> !peer.isClosed);
    }

    @Test
    void pipeline_thatNeverEnds_letsALargerRequestPass() {
        Peer endless = connect(1, SET.repeat(30)).getFirst();
        List<Peer> large = connect(1, request("EXISTS", VALUE.repeat(6)));
        while (large.getFirst().output.isEmpty()) {
            assertThat(step()).isTrue();
        }

        assertThat(endless.input).isNotEmpty();
    }

    @Test
    void replies_toSteadyReadersAtOnce_allArriveAndWritesRunOnce() {
        connect(1, SET);
        run();
        List<Peer> readers = connect(CROWD, GET);
        List<Peer> transactions = connect(3, "MULTI\r\nINCR n\r\n" + GET + "EXEC\r\n");
        peers.forEach(peer -> peer.readsBytes = 0);
        run();
        List<Peer> small = connect(1, "PING\r\nGET n\r\n");
        run();
        assertOutput(small, "+PONG\r\n$-1\r\n");

        for (int i = 0; i < 200; i++) {
            peers.forEach(peer -> peer.read(2000));
            tick(1);
        }
        assertOutput(readers, REPLY);
        for (int i = 0; i < 3; i++) {
            assertOutput(
                    transactions.subList(i, i + 1),
                    OK + "+QUEUED\r\n".repeat(2) + "*2\r\n:" + (i + 1) + "\r\n" + REPLY);
        }
    }

    /** A socket takes small output at once, so a client is woken while a round is being sent. */
    @Test
    void largestReplies_behindASmallOneInTheirRound_closeNoClient() {
        List<Peer> readers = readersOfLargestValue(6);
        Peer bystander = connect(1, "PING\r\n").getFirst();
        bystander.readsAtOnce = true;
        bystander.deliver();
        readers.getFirst().read(Integer.MAX_VALUE);
        run();

        assertAllGetLargestValue(readers);
    }

    @Test
    void largestReply_thatOvertakesAWokenClient_closesNoClient() {
        List<Peer> readers = new ArrayList<>(readersOfLargestValue(6));
        readers.addAll(connect(1, GET_LARGEST));
        readers.getLast().readsBytes = 0;
        readers.getLast().deliver();
        readers.getFirst().read(Integer.MAX_VALUE);
        run();

        assertAllGetLargestValue(readers);
    }

    @Test
    void wokenClient_thatHasLeft_holdsNoRoom() {
        List<Peer> readers = readersOfLargestValue(4);
        readers.getFirst().read(Integer.MAX_VALUE);
        readers.getLast().abort();
        Peer next = connect(1, GET_LARGEST).getFirst();

        assertAllGetLargestValue(List.of(next));
    }

    /** Returns clients that read nothing yet. Three have their replies, and the others wait. */
    private List<Peer> readersOfLargestValue(int count) {
        connect(1, request("KV.PUT", "b", "k", LARGEST));
        run();
        List<Peer> readers = connect(count, GET_LARGEST);
        readers.forEach(peer -> peer.readsBytes = 0);
        run();
        assertThat(readers).filteredOn(peer -> !peer.output.isEmpty()).hasSize(3);
        return readers;
    }

    private void assertAllGetLargestValue(List<Peer> readers) {
        readers.forEach(peer -> peer.readsBytes = Integer.MAX_VALUE);
        run();
        assertOutput(readers, "$" + LARGEST.length() + "\r\n" + LARGEST + "\r\n");
    }

    @Test
    void readers_thatNeverRead_areClosedOnlyWhileOthersWait() {
        connect(1, SET);
        run();
        connect(10, GET).forEach(peer -> peer.readsBytes = 0);
        tick(100);
        assertThat(node.statistics().get(Counter.EVICTED_CLIENTS)).isZero();

        connect(CROWD, GET).forEach(peer -> peer.readsBytes = 0);
        run();
        List<Peer> healthy = connect(1, GET);
        tick(350);
        assertOutput(healthy, REPLY);
    }

    @Test
    void subscriber_thatReadsButNeverCatchesUp_isClosedOnlyForAReplyThatDoesNotFit() {
        Peer subscriber = connect(1, "SUBSCRIBE news\r\n").getFirst();
        subscriber.readsBytes = 0;
        connect(1, request("KV.PUT", "b", "k", LARGEST));
        Peer publisher = connect(1, SET + request("PUBLISH", "news", VALUE).repeat(19)).getFirst();
        run();
        List<Peer> modest = connect(1, GET);
        run();
        assertOutput(modest, REPLY);

        List<Peer> large = connect(1, GET_LARGEST);
        for (int i = 0; i < 60; i++) {
            assertThat(subscriber.isClosed).isEqualTo(i > 50);
            publisher.send(request("PUBLISH", "news", "m".repeat(20_000)));
            tick(1);
            subscriber.read(20_000);
        }
        assertAllGetLargestValue(large);
    }

    @Test
    void readers_thatHoldOrdinaryAmounts_areClosedOnlyAfterAMinuteWithoutRoom() {
        List<Peer> readers = readersOfLargestValue(4);
        for (int i = 0; i < 600; i++) {
            readers.forEach(peer -> peer.read(1));
            tick(1);
        }
        assertThat(readers).noneMatch(peer -> peer.isClosed);

        tick(1);
        assertThat(readers).filteredOn(peer -> peer.isClosed).hasSize(1);
        assertAllGetLargestValue(List.of(readers.getLast()));
    }

    @Test
    void pausedClient_thatHoldsLittle_isNotClosedForTheMemoryOfOthers() {
        Peer paused = connect(1, "PING\r\n").getFirst();
        paused.readsBytes = 0;
        List<Peer> readers = readersOfLargestValue(4);
        for (int i = 0; i < 200; i++) {
            readers.forEach(peer -> peer.read(1));
            tick(1);
        }

        assertThat(paused.isClosed).isFalse();
    }

    @Test
    void slowSender_ofAModestRequest_doesNotHoldUpALargeOne() {
        String upload = request("SET", "slow", "v".repeat(300_000));
        Peer slow = connect(1, upload.substring(0, 200_000)).getFirst();
        run();
        List<Peer> large = connect(1, request("EXISTS", VALUE.repeat(3), VALUE.repeat(3)));
        for (int from = 200_000; from < 260_000; from += 2000) {
            slow.send(upload.substring(from, from + 2000));
            tick(1);
        }
        assertOutput(large, ":0\r\n");

        slow.send(upload.substring(260_000));
        run();
        assertOutput(List.of(slow), OK);
    }

    @Test
    void scarceOutput_closesOnlyItsHolders_andRepeatsNeitherPopsNorRecords() {
        String large = "v".repeat(900_000);
        connect(1, SET + request("SET", "large", large) + request("RPUSH", "jobs", VALUE));
        run();
        Peer modest = connect(1, GET).getFirst();
        List<Peer> holders = connect(3, "GETEX large\r\n");
        peers.forEach(peer -> peer.readsBytes = 0);
        run();
        List<Peer> waiting = connect(1, GET);
        List<Peer> worker = connect(1, "BLPOP jobs 1\r\n");
        connect(1, "MULTI\r\n" + "INCR n\r\n".repeat(300) + GET + "EXEC\r\n");
        run();
        assertOutput(waiting, "");
        assertOutput(worker, "*2\r\n$4\r\njobs\r\n" + REPLY);

        tick(160);
        Peer observer = connect(1, "INFO commandstats\r\n").getFirst();
        run();
        assertOutput(waiting, REPLY);
        assertThat(holders).allMatch(peer -> peer.isClosed);
        assertThat(modest.isClosed).isFalse();
        assertThat(observer.output).contains("cmdstat_incr:calls=300,");
    }

    @Test
    void pipeline_withoutRoomForItsTurn_waitsBeforeItBegins() {
        List<Peer> readers = readersOfLargestValue(4);
        List<Peer> worker = connect(1, "INCR n\r\nKV.GET b absent\r\nINCR n\r\n");
        run();
        List<Peer> other = connect(1, "INCR n\r\n");
        run();
        assertOutput(other, ":1\r\n");

        assertAllGetLargestValue(readers);
        assertOutput(worker, ":2\r\n$-1\r\n:3\r\n");
        assertThat(node.statistics().get(Counter.TOTAL_INTERRUPTED_PIPELINES)).isZero();
    }

    @Test
    void pipeline_whoseReplyExceedsTheRoomOfItsTurn_isInterruptedAtOnce() {
        connect(1, SET + request("KV.PUT", "b", "k", LARGEST));
        run();
        connect(13, GET).forEach(peer -> peer.readsBytes = 0);
        run();
        Peer worker =
                connect(1, "INCR n\r\n" + GET.repeat(6) + GET_LARGEST + "GET n\r\n").getFirst();
        worker.readsBytes = 0;

        run();
        List<Peer> other = connect(1, "INCR n\r\n");
        run();
        assertOutput(other, ":2\r\n");

        peers.forEach(peer -> peer.readsBytes = Integer.MAX_VALUE);
        run();
        assertThat(worker.output).startsWith(":1\r\n").endsWith("v\r\n$1\r\n2\r\n");
        assertThat(node.statistics().get(Counter.TOTAL_INTERRUPTED_PIPELINES))
                .as("before the large reply, and not after it")
                .isEqualTo(1);
    }

    @Test
    void pipelines_thatQueueUpOnOneConnection_areNotDividedBetweenTurns() {
        String pipeline = "INCR n\r\n".repeat(1500);
        List<Peer> both = connect(2, "");
        for (Peer peer : both) {
            peer.client.received(Text.bytes(pipeline));
            peer.client.received(Text.bytes(pipeline));
        }
        run();

        assertThat(both.getFirst().output).contains(":1500\r\n:3001\r\n").endsWith(":4500\r\n");
        assertThat(both.getLast().output).contains(":3000\r\n:4501\r\n").endsWith(":6000\r\n");
    }

    @Test
    void longPipeline_takesTurnsOf16KiB_whichASingleRequestPasses() {
        List<Peer> deep = connect(3, "");
        deep.forEach(peer -> peer.client.received(Text.bytes("INCR n\r\n".repeat(5000))));
        List<Peer> single = connect(1, "GET n\r\n");
        run();

        assertOutput(single, "$4\r\n2048\r\n");
        assertThat(deep.getFirst().output).contains(":2048\r\n:6145\r\n");
    }

    @Test
    void blockedClient_isServedWithinATurnOfManyCommands() {
        List<Peer> blocked = connect(1, "BLPOP q 0\r\n");
        run();
        connect(1, "INCR n\r\n".repeat(1500) + "RPUSH q x\r\nDEL q\r\n");
        run();

        assertOutput(blocked, "*2\r\n$1\r\nq\r\n$1\r\nx\r\n");
    }

    @Test
    void pipeline_whoseUserChangesBeforeItsTurn_hasOneSetOfPermissions() {
        Peer admin = connect(1, "ACL SETUSER default resetkeys\r\n").getFirst();
        List<Peer> denied = connect(1, "");
        List<Peer> allowed = connect(1, "");
        run();
        denied.getFirst().client.received(Text.bytes("GET n\r\n"));
        admin.client.received(Text.bytes("ACL SETUSER default allkeys\r\n"));
        allowed.getFirst().client.received(Text.bytes("GET n\r\nINCR n\r\n"));
        run();

        assertThat(denied.getFirst().output).startsWith("-NOPERM");
        assertOutput(allowed, "$-1\r\n:1\r\n");
    }

    private static void assertOutput(List<Peer> some, String expected) {
        for (Peer peer : some) {
            assertThat(peer.output.toString().replace(VALUE, "VALUE"))
                    .isEqualTo(expected.replace(VALUE, "VALUE"));
            assertThat(peer.isClosed).isFalse();
        }
    }

    private static String request(String... arguments) {
        var text = new StringBuilder("*" + arguments.length + "\r\n");
        for (String argument : arguments) {
            text.append('$').append(argument.length()).append("\r\n");
            text.append(argument).append("\r\n");
        }
        return text.toString();
    }

    private List<Peer> connect(int count, String input) {
        List<Peer> added = Stream.generate(Peer::new).limit(count).toList();
        added.forEach(peer -> peer.send(input));
        peers.addAll(added);
        return added;
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            run();
            node.clients().tick();
        }
        run();
    }

    private void run() {
        while (step()) {
            // until nothing moves
        }
    }

    /** Polls each peer once, and runs the tasks. Returns whether anything has happened. */
    private boolean step() {
        boolean hasMoved = !loop.tasks.isEmpty();
        for (Peer peer : peers) {
            hasMoved |= peer.deliver() | peer.read(peer.readsBytes);
        }
        while (!loop.tasks.isEmpty()) {
            loop.tasks.remove().run();
        }
        return hasMoved;
    }

    /** Collects the tasks, without their delays. Ticks and distant ones never run. */
    private static final class Loop extends ScheduledThreadPoolExecutor {
        final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

        Loop() {
            super(1, _ -> null);
            setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            if (unit.toMillis(delay) < 100) {
                tasks.add(task);
            }
            return super.schedule(task, 1, TimeUnit.DAYS);
        }

        @Override
        public void close() {
            shutdownNow();
        }
    }

    /** A socket without buffers. */
    private final class Peer implements Transport {
        final ArrayDeque<byte[]> input = new ArrayDeque<>();
        final StringBuilder output = new StringBuilder();
        final Client client = core.connect(this);
        int readsBytes = Integer.MAX_VALUE;
        boolean readsAtOnce;
        boolean isClosed;
        private int unreadBytes;
        private boolean isReading = true;

        void send(String text) {
            byte[] bytes = Text.bytes(text);
            for (int from = 0; from < bytes.length; from += PIECE_BYTES) {
                input.add(
                        Arrays.copyOfRange(
                                bytes, from, Math.min(bytes.length, from + PIECE_BYTES)));
            }
        }

        boolean deliver() {
            boolean delivers = isReading && !isClosed && !input.isEmpty();
            if (delivers) {
                client.received(input.remove());
            }
            return delivers;
        }

        boolean read(int bytesMax) {
            int bytes = isClosed ? 0 : Math.min(bytesMax, unreadBytes);
            if (bytes > 0) {
                unreadBytes -= bytes;
                client.sent(bytes);
            }
            return bytes > 0;
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            output.append(Text.of(Arrays.copyOfRange(bytes, from, from + count)));
            unreadBytes += count;
            if (readsAtOnce) {
                read(count);
            }
        }

        @Override
        public void setReading(boolean reading) {
            isReading = reading;
        }

        @Override
        public void abort() {
            isClosed = true;
            client.closed();
        }

        @Override
        public void flush() {}

        @Override
        public void close() {
            abort();
        }

        @Override
        public boolean isInProcess() {
            return false;
        }

        @Override
        public String localAddress() {
            return "server:0";
        }

        @Override
        public String remoteAddress() {
            return "peer:0";
        }
    }
}
