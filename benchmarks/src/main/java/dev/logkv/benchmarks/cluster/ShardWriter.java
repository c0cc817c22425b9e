package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Connection;
import dev.logkv.benchmarks.server.Dataset;
import dev.logkv.benchmarks.server.Load;
import dev.logkv.benchmarks.server.Server;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes consecutive keys to one shard as a cluster client does: it follows redirections, and
 * repeats what was not acknowledged. It can read every acknowledged write back. One thread controls
 * it, while it may write on another.
 */
final class ShardWriter implements Closeable {

    static final Duration RETRY_PAUSE = Duration.ofMillis(5);

    private static final Duration WRITE_PAUSE = Duration.ofMillis(1);
    private static final int BATCH_BYTES = 1 << 20;

    /** Counted for each key of a batch, which limits batches of small values. */
    private static final int KEY_BYTES = 256;

    private final List<Server> nodes;
    private final String tag;
    private final Dataset dataset;
    private final Duration timeout;
    private final Map<String, Long> errors = new ConcurrentHashMap<>();
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private @Nullable FutureTask<Boolean> background;
    private volatile boolean isStopping;
    private @Nullable Connection connection;
    private int port;
    private int attempts;

    ShardWriter(LocalCluster cluster, Load.Target shard, int valueBytes, Duration timeout) {
        nodes = cluster.nodes();
        port = shard.port();
        tag = shard.prefix();
        dataset = new Dataset(valueBytes);
        this.timeout = timeout;
    }

    /** Writes the next key on this thread, and returns once that is acknowledged. */
    void write() throws IOException, InterruptedException {
        acknowledged.addAndGet(exchange(true, acknowledged(), acknowledged() + 1));
    }

    /** Starts to write one key at a time on another thread. */
    void start() {
        isStopping = false;
        background = new FutureTask<>(this::writeUntilStopped);
        Thread.ofPlatform().daemon().start(background);
    }

    /** Waits until a write that was sent after this call is acknowledged, and stops the thread. */
    void stop() throws IOException, InterruptedException {
        isStopping = true;
        try {
            Objects.requireNonNull(background, "not started").get();
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        }
    }

    /** Throws unless every acknowledged key has its value. */
    void verify() throws IOException, InterruptedException {
        for (int next = 0; next < acknowledged(); ) {
            next += exchange(false, next, acknowledged());
        }
    }

    int acknowledged() {
        return acknowledged.get();
    }

    /** Returns and resets the longest time that the thread has waited for an acknowledgement. */
    double takeLongestPauseMillis() {
        return longestPauseNanos.getAndSet(0) / 1e6;
    }

    /** Returns how many batches failed, by the first word of their first error. */
    Map<String, Long> errors() {
        return new TreeMap<>(errors);
    }

    @Override
    public void close() throws IOException {
        Connection open = connection;
        connection = null;
        if (open != null) {
            open.close();
        }
    }

    private boolean writeUntilStopped() throws IOException, InterruptedException {
        for (boolean isLast = false; !isLast; Thread.sleep(WRITE_PAUSE)) {
            isLast = isStopping;
            long began = System.nanoTime();
            write();
            longestPauseNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        }
        return true;
    }

    /** Writes or checks a batch, until its first key succeeds. Returns how many in a row have. */
    private int exchange(boolean writes, int from, int end)
            throws IOException, InterruptedException {
        int to = Math.min(end, from + Math.ceilDiv(BATCH_BYTES, dataset.valueBytes() + KEY_BYTES));
        long began = System.nanoTime();
        var replies = new ArrayList<String>();
        while (!attempt(writes, from, to, replies) && replies.isEmpty()) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw new IOException("no success in " + timeout.toSeconds() + " s: " + errors);
            }
            Thread.sleep(RETRY_PAUSE);
        }
        for (int i = 0; i < replies.size(); i++) {
            if (!replies.get(i).equals(writes ? "OK" : dataset.value(from + i))) {
                throw new IOException(
                        "wrong reply for " + tag + (from + i) + ": " + replies.get(i));
            }
        }
        return replies.size();
    }

    /** Collects the replies up to the first error, after which it chooses the next node. */
    private boolean attempt(boolean writes, int from, int to, List<String> replies)
            throws IOException {
        try {
            if (connection == null) {
                connection = Connection.open(Server.address(port), timeout);
            }
            for (int key = from; key < to; key++) {
                if (writes) {
                    connection.send("SET", tag + key, dataset.value(key));
                } else {
                    connection.send("GET", tag + key);
                }
            }
            connection.flush();
            while (replies.size() < to - from) {
                replies.add(connection.read());
            }
            return true;
        } catch (IOException e) {
            String[] words =
                    e instanceof Connection.ErrorReply reply
                            ? reply.words()
                            : new String[] {"connection"};
            errors.merge(words[0], 1L, Long::sum);
            port =
                    words[0].equals("MOVED")
                            ? Integer.parseInt(words[2].replaceFirst(".*:", ""))
                            : nodes.get(attempts++ % nodes.size()).port();
            close();
            return false;
        }
    }
}
