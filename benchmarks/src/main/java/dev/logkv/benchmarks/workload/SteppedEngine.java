package dev.logkv.benchmarks.workload;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.benchmarks.engine.Engines;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * The entry point of a measured JVM that runs operations on a store when its parent asks, so that
 * two builds can take short turns. A request is a {@link Step}'s name and a count; the reply is the
 * bytes that the store had written when it last settled. A wrong result ends the JVM with an
 * exception.
 *
 * <p>Arguments: the parent's loopback port, the store's directory, its capacity in entries, and the
 * entries that an earlier process has put into it once.
 */
public final class SteppedEngine {

    /** An eighth of the default, so that a few seconds of puts include several compactions. */
    private static final long SEGMENT_BYTES = 8 << 20;

    private static final Duration WATCH = Duration.ofMillis(40);
    private static final int SEEK_LENGTH = 50;
    private static final long SEED = 1;

    /** These entries fit into the CPU's caches, because cache misses would hide contention. */
    private static final int HOT_ENTRIES = 256;

    /** A daemon, so that an exception in the main thread ends the JVM. */
    private final Executor secondThread =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

    private final Subject subject;
    private final int capacity;
    private final Zipf popular;
    private long draws;
    private long writtenBytes;

    /** What the parent can ask for. */
    public enum Step {
        /**
         * Inserts entries in random key order, and overwrites random ones once the store is full.
         */
        PUT,
        GET,
        /** Seeks to a random entry, and reads 50 from there. */
        SCAN,
        /** YCSB's workload E: short scans from popular entries, and an insert in twenty. */
        SCAN_AND_INSERT,
        /**
         * Two threads each open snapshots, get one of a few hot entries from each, and close it.
         */
        SNAPSHOTS,
        /** Waits for flushes and compactions. */
        SETTLE,
        FLUSH,
        COMPACT,
        /** Closes the store. */
        CLOSE
    }

    private SteppedEngine(Path directory, int capacity, int existing) {
        Options.Builder options =
                Options.builder().syncInterval(Duration.ZERO).segmentBytes(SEGMENT_BYTES);
        if (existing > 0) {
            // Scans would make the engine compact a store that is no larger than a few tables.
            options.tableBytes(SEGMENT_BYTES);
        }
        this.subject =
                Subject.of(
                        Engines.of(LogKV.open(directory, options.build()), WATCH),
                        Plan.VALUE_BYTES,
                        capacity,
                        SEED);
        this.capacity = capacity;
        this.popular = new Zipf(capacity, Ycsb.SKEW, SEED);
        Model model = subject.model();
        for (int entry = 0; entry < existing; entry++) {
            model.setGeneration(entry, model.next(entry));
        }
        model.setCount(existing);
    }

    /** Serves requests until the parent kills this process or closes the connection. */
    public static void main(String[] args) throws IOException {
        // Only the exit closes it, so that the parent then finds any exception in the output.
        var parent = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
        var engine =
                new SteppedEngine(
                        Path.of(args[1]), Integer.parseInt(args[2]), Integer.parseInt(args[3]));
        var requests = new DataInputStream(parent.getInputStream());
        while (true) {
            engine.run(Step.valueOf(requests.readUTF()), requests.readInt());
            parent.getOutputStream()
                    .write(ByteBuffer.allocate(Long.BYTES).putLong(engine.writtenBytes).array());
        }
    }

    private void run(Step step, int count) {
        switch (step) {
            case PUT -> put(count);
            case GET -> get(count);
            case SCAN -> scan(count);
            case SCAN_AND_INSERT -> scanAndInsert(count);
            case SNAPSHOTS -> snapshots(count);
            case SETTLE -> settle();
            case FLUSH -> subject.engine().flush();
            case COMPACT -> subject.engine().compact();
            case CLOSE -> subject.close();
        }
    }

    private void put(int count) {
        int first = subject.model().count();
        int inserts = Math.min(count, capacity - first);
        subject.model().setCount(first + inserts);
        for (int i = 0; i < count; i++) {
            subject.putNext(i < inserts ? first + i : randomEntry());
        }
    }

    private void get(int count) {
        for (int i = 0; i < count; i++) {
            subject.check(randomEntry());
        }
    }

    private void scan(int count) {
        for (int i = 0; i < count; i++) {
            subject.seek(randomEntry(), SEEK_LENGTH);
        }
    }

    private void scanAndInsert(int count) {
        for (int i = 0; i < count; i++) {
            if (i % 20 == 0) {
                long entry = capacity + draws++; // unknown to the model, but a scan checks it
                subject.engine()
                        .put(subject.keys().key(entry), subject.values().value(entry, (byte) 0));
            } else {
                long entry = Mix.below(capacity, SEED, popular.next());
                subject.seek(entry, 1 + (int) Mix.below(Ycsb.SCAN_LENGTH_MAX, SEED, draws++));
            }
        }
    }

    private void snapshots(int count) {
        CompletableFuture<Void> other =
                CompletableFuture.runAsync(() -> snapshots(count / 2, SEED + 1), secondThread);
        snapshots(count - count / 2, SEED);
        other.join();
    }

    private void snapshots(int count, long seed) {
        int hot = Math.min(HOT_ENTRIES, subject.model().count());
        for (int i = 0; i < count; i++) {
            subject.checkInSnapshot(Mix.below(hot, seed, i));
        }
    }

    private void settle() {
        subject.engine().settle();
        Stats.TreeStats tree = subject.engine().logkv().stats().tree();
        writtenBytes = tree.appendedBytes() + tree.flushedBytes() + tree.mergeWrittenBytes();
    }

    private int randomEntry() {
        return (int) Mix.below(subject.model().count(), SEED, draws++);
    }
}
