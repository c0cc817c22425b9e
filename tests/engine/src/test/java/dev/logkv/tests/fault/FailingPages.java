package dev.logkv.tests.fault;

import dev.logkv.Bucket;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.build.Effort;
import dev.logkv.testkit.Compressed;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The child process of {@link FailingPagesTest}: reads a store with unreadable memory-mapped pages,
 * from JIT-compiled code. Truncating a mapped file raises the same signal as a disk read error, and
 * restoring its tail ends the fault. Prints a line for each wrong result, and finally the numbers
 * of failed reads.
 */
final class FailingPages {

    private static final int KEYS = 6_000;
    private static final int WARM_UP_READS = Effort.of(6_000, 30_000);
    private static final int READS = Effort.of(600, 1_500);
    private static final int SCANNED = 40;
    private static final int PAGE_BYTES = 4 << 10;

    private enum Way {
        GET,
        GET_ALL,
        READ,
        SNAPSHOT,
        FORWARDS,
        BACKWARDS
    }

    private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.US_ASCII);
    private final SplittableRandom random;
    private final Map<Way, Integer> failed = new EnumMap<>(Way.class);
    private volatile CompletableFuture<Void> taskFailed = new CompletableFuture<>();

    private FailingPages(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /**
     * Creates stores and reads them while their files are truncated.
     *
     * @param args the directory, the seed, the number of stores and the first one's compression;
     *     the stores alternate
     */
    public static void main(String[] args) throws IOException {
        FailingPages pages = new FailingPages(Long.parseLong(args[1]));
        try (QuietLog ignored = new QuietLog()) {
            for (int store = 0; store < Integer.parseInt(args[2]); store++) {
                Compression[] all = Compression.values();
                int first = List.of(all).indexOf(Compression.valueOf(args[3]));
                pages.run(
                        Path.of(args[0], "store-" + store),
                        all[(first + store) % all.length],
                        store == 0);
            }
        }
        pages.out.println("failed " + pages.failures());
    }

    private void run(Path directory, Compression compression, boolean first) throws IOException {
        Options options =
                Options.builder()
                        .segmentBytes(1 << 20)
                        .tableBytes(1 << 20)
                        .valueSeparationBytes(2_000)
                        .compression(compression)
                        .scrubBytesPerSecond(0) // it would report the failing pages too
                        .eventListener(this::noteEvent)
                        .build();
        try (LogKV store = LogKV.open(directory, options)) {
            for (int key = 0; key < KEYS; key++) {
                store.put(key(key), value(key));
                if (key == KEYS / 2) {
                    store.flush();
                }
            }
        }
        // Reopened, because pages that are prefaulted after writes would extend a truncated log.
        try (LogKV store = LogKV.open(directory, options)) {
            readAll(store, first ? WARM_UP_READS : READS);
            for (String kind : List.of(".log", ".table", ".values", ".table")) {
                withoutEnd(store, directory, kind, () -> readAll(store, READS));
            }
            taskFailed = new CompletableFuture<>();
            CompletableFuture<Void> merged = new CompletableFuture<>();
            withoutEnd(
                    store,
                    directory,
                    ".table",
                    () -> {
                        Thread.ofPlatform()
                                .start(() -> {
                                    try {
                                        store.compact();
                                    } catch (LogKVException e) {
                                        // as expected
                                    } finally {
                                        merged.complete(null);
                                    }
                                });
                        CompletableFuture.anyOf(merged, taskFailed).join();
                    });
            merged.join();
            try {
                store.compact();
            } catch (LogKVException.ReadOnly e) {
                // On a busy machine, a truncation can outlast the retries of a compaction.
                if (!hasGivenUp(store)) {
                    throw e;
                }
            }
        }
        if (!LogKV.verify(directory).isSound()) {
            out.println("WRONG " + LogKV.verify(directory).problems());
        }
        Map<Way, Integer> before = new EnumMap<>(failed);
        try (LogKV store = LogKV.open(directory, options)) {
            for (int key = 0; key < KEYS; key++) {
                check("reopened", key, store.get(key(key)));
            }
            readAll(store, READS);
            store.compact();
            verifyUnreadable(store, directory);
        }
        if (!before.equals(failed)) {
            out.println("WRONG: reads fail although the device is well");
        }
    }

    private static boolean hasGivenUp(LogKV store) {
        return store.stats().readOnlyReason().orElse("").contains("'compaction' failed");
    }

    /** A compaction with nothing to rewrite must fail its caller, and leave the store writable. */
    private void verifyUnreadable(LogKV store, Path directory) throws IOException {
        taskFailed = new CompletableFuture<>();
        withoutEnd(
                store,
                directory,
                ".table",
                () -> {
                    try {
                        store.compact();
                        out.println("WRONG: compact verifies an unreadable table");
                    } catch (LogKVException.Io expected) {
                        store.put(key(0), value(0));
                    }
                });
        if (taskFailed.isDone() || !store.stats().corruptFiles().isEmpty()) {
            out.println("WRONG: an unreadable table affects " + store.stats());
        }
    }

    private void noteEvent(Event event) {
        if (event instanceof Event.TaskFailed failure) {
            if (!(failure.cause() instanceof IOException)) {
                out.println("WRONG " + failure);
            }
            taskFailed.complete(null);
        }
    }

    /** Runs an action while a random file of one kind is truncated at a random page boundary. */
    private void withoutEnd(LogKV store, Path directory, String kind, Runnable action)
            throws IOException {
        List<Path> files = finishedFiles(store, directory, kind);
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = channel.size();
            long from = random.nextLong((size - 1) / PAGE_BYTES + 1) * PAGE_BYTES;
            ByteBuffer end = ByteBuffer.allocate((int) (size - from));
            while (end.hasRemaining() && channel.read(end, from + end.position()) > 0) {}
            channel.truncate(from);
            try {
                action.run();
                if (channel.size() != from) {
                    out.println(
                            "WRONG: a write has turned the unreadable pages into zeros: " + file);
                }
            } finally {
                end.flip();
                while (end.hasRemaining()) {
                    channel.write(end, from + end.position());
                }
            }
        }
    }

    /** Lists files at a moment when no table is being written, which would extend it again. */
    private static List<Path> finishedFiles(LogKV store, Path directory, String kind)
            throws IOException {
        while (true) {
            List<Path> files;
            try (Stream<Path> all = Files.list(directory)) {
                files = all.sorted().toList();
            }
            long listed =
                    store.stats().tree().levels().stream()
                            .mapToLong(Stats.LevelStats::tables)
                            .sum();
            if (files.stream().filter(file -> file.toString().endsWith(".table")).count()
                    == listed) {
                return files.stream().filter(file -> file.toString().endsWith(kind)).toList();
            }
            Thread.yield();
        }
    }

    private void readAll(LogKV store, int reads) {
        try (Snapshot snapshot = store.snapshot()) {
            for (int i = 0; i < reads; i++) {
                int key = random.nextInt(KEYS);
                for (Way way : Way.values()) {
                    if (way.compareTo(Way.FORWARDS) < 0 || i % SCANNED == 0) {
                        read(store, snapshot, way, key);
                    }
                }
            }
        }
    }

    private List<Integer> failures() {
        return Arrays.stream(Way.values()).map(way -> failed.getOrDefault(way, 0)).toList();
    }

    private void read(LogKV store, Snapshot snapshot, Way way, int key) {
        try {
            switch (way) {
                case GET -> check("get", key, store.get(key(key)));
                case GET_ALL -> {
                    int other = (key + KEYS / 2) % KEYS;
                    List<byte @Nullable []> values = store.getAll(List.of(key(key), key(other)));
                    check("getAll", key, values.get(0));
                    check("getAll", other, values.get(1));
                }
                case READ -> check("read", key, store.read(key(key), FailingPages::copy));
                case SNAPSHOT -> check("snapshot", key, snapshot.get(key(key)));
                case FORWARDS -> scan(store, key, false);
                case BACKWARDS -> scan(store, key, true);
            }
        } catch (LogKVException.Io expected) {
            failed.merge(way, 1, Integer::sum);
        } catch (RuntimeException | Error e) {
            out.println("WRONG " + way + " throws " + e);
        }
    }

    private void scan(Bucket store, int key, boolean reversed) {
        Range range = reversed ? Range.to(key(key)).reversed() : Range.from(key(key));
        try (Cursor cursor = store.scan(range)) {
            int expected = reversed ? key - 1 : key;
            for (int i = 0; i < SCANNED; i++) {
                boolean there = expected >= 0 && expected < KEYS;
                if (cursor.next() != there) {
                    out.println("WRONG: a scan ends at " + expected);
                }
                if (!there) {
                    return;
                }
                byte[] found = reversed ? copy(cursor.keySegment()) : cursor.key();
                if (!Arrays.equals(found, key(expected))) {
                    out.println("WRONG: a scan has another key than " + expected);
                }
                check("scan", expected, reversed ? copy(cursor.valueSegment()) : cursor.value());
                expected += reversed ? -1 : 1;
            }
        }
    }

    private static byte[] copy(MemorySegment segment) {
        return segment.toArray(ValueLayout.JAVA_BYTE);
    }

    private void check(String way, int key, byte @Nullable [] value) {
        if (!Arrays.equals(value, value(key))) {
            out.println("WRONG: " + way + " of " + key + (value == null ? " is absent" : ""));
        }
    }

    private static byte[] key(int key) {
        return ByteBuffer.allocate(12).putInt(0x6b657900).putLong(key).array();
    }

    /** Returns a value: mostly small, but sometimes several pages long. Half of them compress. */
    private static byte[] value(int key) {
        return Compressed.mixedValue(key, key % 50 == 0 ? 9_000 : key % 7 * 40 + 8);
    }
}
