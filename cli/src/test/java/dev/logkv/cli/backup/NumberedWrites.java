package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.Endpoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Adds consecutive numbers to sorted sets in all parts of the slot range, and checks what a
 * restored server has of them.
 */
final class NumberedWrites implements AutoCloseable {
    static final String KEY = "plaintext-key-";
    static final String VALUE = "plaintext-value-" + "x".repeat(200);
    private static final int KEYS = 8;

    private record Write(Instant sent, Instant acknowledged) {}

    private final List<List<Write>> histories = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong count = new AtomicLong();
    private volatile boolean isClosed;

    /** Starts to write. Each writer tries the ports in turn until one accepts. */
    NumberedWrites(List<Integer> ports) {
        for (int i = 0; i < KEYS; i++) {
            String key = KEY + i;
            List<Write> history = new ArrayList<>();
            histories.add(history);
            threads.add(Thread.ofPlatform().daemon().start(() -> write(ports, key, history)));
        }
    }

    static BlockingClient connect(int port) {
        return new BlockingClient(
                new Endpoint("127.0.0.1", port), null, null, Duration.ofSeconds(20));
    }

    /** Waits for further acknowledgements, of which there are at most 1,600 a second. */
    void awaitMore(int writes) throws Exception {
        long wanted = count.get() + writes;
        S3Site.await("writes", () -> count.get() >= wanted);
    }

    private void write(List<Integer> ports, String key, List<Write> history) {
        Instant sent = Instant.now();
        for (int attempt = 0; !isClosed; attempt++) {
            try (BlockingClient client = connect(ports.get(attempt % ports.size()))) {
                while (!isClosed) {
                    client.call(
                            "ZADD", key, Integer.toString(history.size()), VALUE + history.size());
                    count.incrementAndGet();
                    history.add(new Write(sent, Instant.now()));
                    sent = Instant.now();
                    LockSupport.parkNanos(5_000_000);
                }
            } catch (RuntimeException unavailable) {
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    /**
     * Checks that each key has a prefix of its history, with nothing that was sent after a time.
     *
     * @return how long before that time the oldest missing write was acknowledged
     */
    Duration lossAt(Instant time, int port) {
        Instant oldest = time;
        try (BlockingClient client = connect(port)) {
            for (int i = 0; i < KEYS; i++) {
                List<Write> history = histories.get(i);
                List<String> found = client.callForArray("ZRANGE", KEY + i, "0", "-1");
                assertThat(found)
                        .isNotEmpty()
                        .hasSizeLessThanOrEqualTo(history.size() + 1)
                        .isEqualTo(
                                IntStream.range(0, found.size())
                                        .mapToObj(number -> VALUE + number)
                                        .toList());
                assertThat(history.get(Math.min(found.size(), history.size()) - 1).sent)
                        .isBefore(time.plusMillis(1));
                if (found.size() < history.size()) {
                    oldest =
                            Collections.min(
                                    List.of(oldest, history.get(found.size()).acknowledged));
                }
            }
        }
        System.out.println(
                histories.stream().mapToInt(List::size).sum()
                        + " writes; lost the last "
                        + Duration.between(oldest, time).toMillis()
                        + " ms");
        return Duration.between(oldest, time);
    }

    @Override
    public void close() {
        isClosed = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
