package dev.logkv.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.measure.Statistics.Counter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** The kinds of clients in a simulation. Each checks its own replies as they arrive. */
final class Crowd {
    /** The manual's minimum rate, 1 MiB a minute. */
    static final long MINIMUM_RATE = Math.ceilDiv(1 << 20, 60);

    /** The sizes of the stored strings, which are also their keys. */
    private static final List<Integer> SIZES = List.of(10, 3_000, 20_000, 50_000, 300_000);

    private static final int LARGE_BYTES = 2_000_000;
    private static final String COUNT = "INCR n";

    /** The rounds, of a millisecond each, within which a client is answered if no request parks. */
    private static final long ROUNDS_MAX = 8;

    private final SimulatedServer server;
    private final SimulatedLoop loop;
    private final SplittableRandom random;
    private boolean isStopped;
    private long counted;
    private int batches;
    private int evicted;

    Crowd(SimulatedServer server, SplittableRandom random) {
        this.server = server;
        this.random = random;
        loop = server.loop();
        SIZES.forEach(size -> server.call("SETRANGE " + size + " " + (size - 1) + " x"));
        server.call("SETRANGE " + LARGE_BYTES + " " + (LARGE_BYTES - 1) + " x");
    }

    /** Returns how often the workers have incremented their shared counter. */
    long counted() {
        return counted;
    }

    /** Returns how many pipelines the batch workers have completed. */
    int batches() {
        return batches;
    }

    int evicted() {
        return evicted;
    }

    /** Makes all clients send no further request, and read promptly. */
    void stop() {
        isStopped = true;
        server.peers().forEach(peer -> peer.setRate(Peer.PROMPT));
    }

    /** Adds a client that reads one short value at a time, and is always answered at once. */
    void bystander() {
        Peer peer = server.connect(Peer.PROMPT);
        repeat(100, next -> sendTimed(peer, List.of("GET 10"), 0, _ -> next.run()));
    }

    /**
     * Adds a client whose short pipelines are contiguous.
     *
     * @param replyBytesMax the limit for the replies of one pipeline
     * @param waitMillisMax how long it may wait for memory
     */
    void worker(int replyBytesMax, long waitMillisMax) {
        Peer peer = server.connect(Peer.PROMPT);
        repeat(
                1500,
                next -> {
                    List<String> commands = shortPipeline(replyBytesMax);
                    sendTimed(
                            peer,
                            commands,
                            waitMillisMax,
                            replies -> {
                                List<Long> counts =
                                        replies.stream()
                                                .filter(reply -> reply.startsWith(":"))
                                                .map(reply -> Long.valueOf(reply.substring(1)))
                                                .toList();
                                long first = counts.getFirst();
                                assertThat(counts)
                                        .isEqualTo(
                                                LongStream.range(first, first + counts.size())
                                                        .boxed()
                                                        .toList());
                                counted += counts.size();
                                next.run();
                            });
                });
    }

    /**
     * Adds a client that reads batches larger than the bound of a turn, and writes after each, as a
     * worker does with {@code LRANGE} and {@code LTRIM}. Its read leaves a mark, which the write
     * must still find. The pipeline may be interrupted only before a read.
     */
    void batchWorker() {
        Peer peer = server.connect(Peer.PROMPT);
        List<String> batch =
                List.of(
                        "MULTI",
                        "GETEX " + LARGE_BYTES,
                        "INCR busy",
                        "EXEC",
                        "GET 3000",
                        "PING",
                        "DECR busy");
        repeat(
                1500,
                next ->
                        peer.send(
                                Collections.nCopies(random.nextInt(1, 3), batch).stream()
                                        .flatMap(List::stream)
                                        .toList(),
                                replies -> {
                                    assertThat(replies)
                                            .filteredOn(reply -> reply.startsWith(":"))
                                            .containsOnly(":0");
                                    batches++;
                                    next.run();
                                }));
    }

    /** Adds a client that fails if it ever runs between a batch worker's read and its write. */
    void batchObserver() {
        Peer peer = server.connect(Peer.PROMPT);
        repeat(
                3,
                next ->
                        peer.send(
                                List.of("INCRBY busy 0"),
                                replies -> {
                                    assertThat(replies).containsExactly(":0");
                                    next.run();
                                }));
    }

    /**
     * Adds clients that disconnect soon after they have sent a pipeline, which increments two
     * counters.
     */
    void deserters() {
        repeat(
                3000,
                next -> {
                    Peer peer = server.connect(Peer.PAUSED);
                    peer.send(
                            List.of(
                                    "INCR begun",
                                    "GETEX 300000",
                                    "GET 300000",
                                    "GETEX 300000",
                                    "INCR ended"),
                            _ -> {});
                    loop.after(random.nextInt(4), peer::disconnect);
                    next.run();
                });
    }

    /** Adds a client that blocks on a list, and one that pushes to it at times. */
    void queue() {
        Peer consumer = server.connect(Peer.PROMPT);
        Peer producer = server.connect(Peer.PROMPT);
        repeat(100, next -> consumer.send(List.of("BLPOP jobs 1", "GET 20000"), _ -> next.run()));
        repeat(3000, next -> sendTimed(producer, List.of("RPUSH jobs x"), 0, _ -> next.run()));
    }

    /** Adds a client that sends a long pipeline, reads it at a rate, and keeps its connection. */
    void reader(long bytesPerSecond) {
        Peer peer = server.connect(bytesPerSecond);
        loop.after(
                random.nextInt(10_000),
                () -> sendTimed(peer, longPipeline(), Integer.MAX_VALUE, _ -> {}));
    }

    /**
     * Adds a reader whose replies are streamed, and wait for over a minute behind buffered replies.
     */
    void downloader(int replies) {
        var commands = new ArrayList<>(Collections.nCopies(5, "GET 300000"));
        commands.addAll(Collections.nCopies(replies, "GET " + LARGE_BYTES));
        sendTimed(server.download(MINIMUM_RATE), commands, Integer.MAX_VALUE, _ -> {});
    }

    /**
     * Adds a client that sends a long pipeline at some time and reads nothing. It may be closed.
     */
    void paused(int startMillis) {
        Peer peer = evictable(server.connect(Peer.PAUSED));
        loop.after(startMillis, () -> sendTimed(peer, longPipeline(), Integer.MAX_VALUE, _ -> {}));
    }

    /** Adds a subscriber that may be closed, and a publisher that sends faster than it reads. */
    void subscriber(long bytesPerSecond) {
        String channel = "channel" + server.peers().size();
        Peer peer = evictable(server.connect(Peer.PROMPT));
        peer.send(List.of("SUBSCRIBE " + channel), _ -> peer.setRate(bytesPerSecond));
        Peer publisher = server.connect(Peer.PROMPT);
        List<String> publish = List.of("PUBLISH " + channel + " " + "m".repeat(50_000));
        repeat(400, next -> sendTimed(publisher, publish, 0, _ -> next.run()));
    }

    private Peer evictable(Peer peer) {
        peer.onEviction(() -> {
            assertThat(peer.unsentBytes()).as("the output of a closed client").isPositive();
            evicted++;
        });
        return peer;
    }

    private List<String> shortPipeline(int replyBytesMax) {
        var commands = new ArrayList<>(List.of(COUNT));
        int bytesLeft = random.nextBoolean() ? replyBytesMax : random.nextInt(replyBytesMax);
        for (int i = random.nextInt(40); i > 0; i--) {
            int size = SIZES.get(random.nextInt(SIZES.size()));
            if (size + 100 < bytesLeft - 100) {
                bytesLeft -= size + 100; // with the framing and the counter
                commands.add(readOf(size));
                commands.addAll(
                        random.nextInt(8) == 0
                                ? List.of("MULTI", "SET k v", "EXEC")
                                : List.of(COUNT));
            }
        }
        commands.add(COUNT);
        return commands;
    }

    private List<String> longPipeline() {
        int size = SIZES.get(random.nextInt(1, SIZES.size()));
        return Collections.nCopies(Math.min(1500, 6_000_000 / size), readOf(size));
    }

    /**
     * Returns a command that reads a string. {@code GETEX} counts as a write, so it cannot be
     * streamed.
     */
    private String readOf(int size) {
        return (random.nextBoolean() ? "GET " : "GETEX ") + size;
    }

    /** Sends commands, and checks the time until their replies and the size of each value. */
    private void sendTimed(
            Peer peer, List<String> commands, long waitMillisMax, Consumer<List<String>> then) {
        long startMillis = loop.millis();
        long parks = server.statistics().get(Counter.TOTAL_PARKS);
        peer.send(
                commands,
                replies -> {
                    // A park may hold the lane for a disk read, and end a round early.
                    long parkMillis = 2 * (server.statistics().get(Counter.TOTAL_PARKS) - parks);
                    assertThat(loop.millis() - startMillis)
                            .as(
                                    "the milliseconds for %d commands, sent at %,d ms",
                                    commands.size(), startMillis)
                            .isLessThanOrEqualTo(ROUNDS_MAX + parkMillis + waitMillisMax);
                    for (int i = 0; i < commands.size(); i++) {
                        if (commands.get(i).startsWith("GET")) {
                            assertThat(replies.get(i))
                                    .isEqualTo(commands.get(i).replaceFirst("\\w+ ", "\\$"));
                        }
                    }
                    then.accept(replies);
                });
    }

    /** Runs a step after a random pause, and again each time that the step calls its argument. */
    private void repeat(int pauseMillisMax, Consumer<Runnable> step) {
        loop.after(
                random.nextInt(pauseMillisMax),
                () -> {
                    if (!isStopped) {
                        step.accept(() -> repeat(pauseMillisMax, step));
                    }
                });
    }
}
