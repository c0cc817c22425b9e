package dev.logkv.tests.space;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.build.Budget;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the files contain exactly the live values after {@code compact()} and {@code close()}.
 * Every value has a unique mark. The histories are random, with small segments that are recycled.
 */
@Tag("slow")
@Tag("portable")
class ErasureTest {

    private static final Pattern MARK = Pattern.compile("<value \\d+>");
    private static final int KEYS = 200;

    @Test
    void compactAndClose_randomHistories_leaveOnlyLiveValues() {
        Seeds.run(
                0,
                Budget.start(12),
                seed -> {
                    try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
                        Set<String> live = new History(fs, seed).run();
                        assertThat(marksIn(fs)).isEqualTo(live);
                    }
                });
    }

    private static Set<String> marksIn(SimulatedFileSystem fs) throws IOException {
        Set<String> marks = new TreeSet<>();
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            for (String name : directory.list()) {
                try (StoreFile file = directory.open(name)) {
                    byte[] bytes = new byte[(int) file.size()];
                    file.read(0, MemorySegment.ofArray(bytes));
                    MARK.matcher(new String(bytes, ISO_8859_1))
                            .results()
                            .forEach(mark -> marks.add(mark.group()));
                }
            }
        }
        return marks;
    }

    private static final class History {

        private final SimulatedFileSystem fs;
        private final SplittableRandom random;
        private final Options options;
        private final int largePercent;
        private final Map<Integer, String> live = new HashMap<>();
        private SimulatedStore store;
        private @Nullable Snapshot snapshot;
        private int marks;

        History(SimulatedFileSystem fs, long seed) {
            this.fs = fs;
            this.random = new SplittableRandom(seed);
            this.largePercent = new int[] {0, 5, 60}[(int) (seed % 3)];
            this.options =
                    Compressed.never()
                            .segmentBytes(seed % 4 == 0 ? 1 << 20 : 16 << 10)
                            .tableBytes(8 << 10)
                            .build();
            this.store = SimulatedStore.open(fs, options, seed, new VirtualClock());
        }

        /** Returns the marks of the values that are live at the end. */
        Set<String> run() {
            for (int i = 200 + random.nextInt(1_000); i > 0; i--) {
                step(store.db());
            }
            closeSnapshot();
            store.clock().advance(1_000);
            store.db().compact();
            for (int i = random.nextInt(2) * 100; i > 0; i--) {
                put(KEYS + i); // later segments must not recycle earlier files
                store.scheduler().runUntilIdle();
            }
            store.db().close();
            return new TreeSet<>(live.values());
        }

        private void step(LogKV db) {
            int key = random.nextInt(KEYS);
            int kind = random.nextInt(200);
            if (kind < 140) {
                put(key);
            } else if (kind < 160) {
                db.delete(key(key));
                live.remove(key);
            } else if (kind < 170) {
                db.put(key(key), value(), Duration.ofMillis(500));
                live.remove(key);
            } else if (kind < 172) {
                db.deleteRange(Range.of(key(key), key(key + 10)));
                live.keySet().removeIf(other -> other >= key && other < key + 10);
            } else if (kind < 174) {
                closeSnapshot();
                snapshot = db.snapshot();
            } else if (kind == 174) {
                closeSnapshot();
                db.close();
                store = SimulatedStore.open(fs, options, key, store.clock());
            } else if (kind == 175) {
                db.flush();
            } else {
                store.scheduler().runPasses(random.nextInt(8));
            }
        }

        private void put(int key) {
            store.db().put(key(key), value());
            live.put(key, "<value " + marks + ">");
        }

        private byte[] value() {
            int padding = random.nextInt(100) < largePercent ? 1_500 : 50;
            return ("<value " + ++marks + ">" + " ".repeat(padding)).getBytes(ISO_8859_1);
        }

        private void closeSnapshot() {
            if (snapshot != null) {
                snapshot.close();
                snapshot = null;
            }
        }

        private static byte[] key(int i) {
            return new byte[] {(byte) (i >> 8), (byte) i};
        }
    }
}
