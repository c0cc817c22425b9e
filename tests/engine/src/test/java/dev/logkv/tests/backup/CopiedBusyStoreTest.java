package dev.logkv.tests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.VirtualClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests copies of a live store made as ordinary tools make them: file by file, in any order, in
 * chunks. A copy must either contain every write that preceded the copying, or fail to open.
 */
@Tag("slow")
class CopiedBusyStoreTest {

    private static final int ROUNDS = 60;
    private static final int PIECE_BYTES = 2_048;

    /** Enough puts for the store to flush and recycle the file that is being copied. */
    private static final int PUTS_MAX = 3_000;

    @TempDir private Path temp;
    private SplittableRandom random = new SplittableRandom(0);
    private int written;

    @Test
    @Tag("long")
    void open_copyOfABusyStore_isWholeOrRefused() throws IOException {
        int whole = 0;
        int usedAgain = 0;
        for (int seed = 1; seed <= ROUNDS; seed++) {
            random = new SplittableRandom(seed);
            written = 0;
            Path copy = temp.resolve("copy" + seed);
            int before;
            try (LogKV original = open(temp.resolve("original" + seed))) {
                put(original, 100 + random.nextInt(400));
                before = written;
                copy(temp.resolve("original" + seed), copy, original);
            }
            try (LogKV copied = open(copy)) {
                int there = (int) copied.stats().sequence();
                assertThat(there).as("seed %s", seed).isBetween(before, written);
                for (int i = 0; i < there; i++) {
                    assertThat(copied.get(key(i))).as("seed %s, %s", seed, i).isEqualTo(value(i));
                }
                whole++;
            } catch (LogKVException.Corruption refused) {
                usedAgain += refused.problem().contains("recycled it") ? 1 : 0;
            }
        }
        assertThat(whole).isPositive();
        assertThat(usedAgain).isPositive();
    }

    private void put(LogKV db, int count) {
        for (int i = 0; i < count; i++) {
            db.put(key(written), value(written));
            written++;
        }
        if (random.nextInt(20) == 0) {
            db.sync();
        }
    }

    private void copy(Path from, Path to, LogKV busy) throws IOException {
        Files.createDirectory(to);
        List<Path> files;
        try (var list = Files.list(from)) {
            files = new ArrayList<>(list.toList());
        }
        Collections.sort(files);
        if (random.nextBoolean()) {
            Collections.shuffle(files, new Random(random.nextLong()));
        }
        byte[] piece = new byte[PIECE_BYTES];
        for (Path file : files) {
            try (InputStream in = Files.newInputStream(file);
                    OutputStream out = Files.newOutputStream(to.resolve(file.getFileName()))) {
                for (int count = in.read(piece); count > 0; count = in.read(piece)) {
                    out.write(piece, 0, count);
                    if (random.nextInt(100) == 0) {
                        put(busy, random.nextInt(PUTS_MAX));
                    }
                }
            } catch (NoSuchFileException gone) {
                // cp reports the missing file and continues
            }
        }
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }

    private static byte[] value(int i) {
        byte[] value = new byte[i * 37 % 150];
        new SplittableRandom(i).nextBytes(value);
        return value;
    }

    private static LogKV open(Path path) {
        VirtualClock clock = new VirtualClock();
        Options options =
                Options.builder()
                        .segmentBytes(32 << 10)
                        .memoryBudget(1 << 20)
                        .freeSpaceFloor(0)
                        .build();
        Environment environment =
                new Environment(
                        new DiskFileSystem(),
                        new SimulatedScheduler(1, clock),
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        return StoreOpener.open(environment, path, options, TreeShape.of(options.tableBytes()));
    }
}
