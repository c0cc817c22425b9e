package dev.logkv.tests.space;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Stats;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a store that no program has compacted is small, and has few files. */
@Tag("slow")
class ClosedSizeTest {

    @TempDir Path store;

    private final SplittableRandom random = new SplittableRandom(1);

    /** The first row fills its last segment by more than three quarters. */
    @ParameterizedTest
    @CsvSource({"3100, 3100, 0", "12000, 4000, 0", "8000, 8000, 7900"})
    void close_leavesAtMostOneAndAHalfTimesTheCompactedSize(int puts, int keys, int deletions)
            throws IOException {
        try (LogKV db = LogKV.open(store)) {
            for (int i = 0; i < puts; i++) {
                db.put(key(i % keys), text(puts == keys && deletions == 0 ? 20 : 200));
            }
            for (int i = 0; i < deletions; i++) {
                db.delete(key(i));
            }
        }
        long closed = size();

        try (LogKV db = LogKV.open(store)) {
            db.compact();
        }

        assertThat(closed).isLessThanOrEqualTo(size() * 3 / 2 + (1 << 20));
    }

    @Test
    void smallDisk_withVeryCompressibleValues_getsATableForAFlush_andAStepForALevel() {
        Options options = Options.builder().diskBytesMax(32 << 20).build();
        try (LogKV db =
                SimulatedStore.open(SimulatedFileSystem.inMemory(), options, 1, new VirtualClock())
                        .db()) {
            for (int flushes = 0; flushes < 24; flushes++) {
                for (int i = 0; i < 30; i++) {
                    db.put(key(random.nextInt()), new byte[8_000]);
                }
                db.flush();
            }

            Stats.TreeStats tree = db.stats().tree();
            assertThat(tree.levels()).allMatch(level -> level.tables() == level.runs());
            assertThat(tree.mergeSteps()).isBetween(1L, tree.flushes() / 6);
        }
    }

    private static byte[] key(int number) {
        return Integer.toString(number).getBytes(UTF_8);
    }

    /** Returns 1,000 bytes, of which only some do not compress. */
    private byte[] text(int randomBytes) {
        byte[] noise = new byte[randomBytes];
        random.nextBytes(noise);
        return (HexFormat.of().formatHex(noise) + "x".repeat(1_000 - 2 * randomBytes))
                .getBytes(UTF_8);
    }

    private long size() throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
