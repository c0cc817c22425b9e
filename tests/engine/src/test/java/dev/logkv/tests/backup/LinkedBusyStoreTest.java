package dev.logkv.tests.backup;

import static dev.logkv.build.Needs.Capability.POSIX_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.Effort;
import dev.logkv.build.Needs;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.VirtualClock;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the first open of a hard-linked copy, which copies the shared log while the original store
 * writes to it, even in the middle of a read. The copy must show a state that the original had.
 */
@Tag("slow")
@Needs(POSIX_ATTRIBUTES)
class LinkedBusyStoreTest {

    private static final int PUTS_MAX = 60;

    @TempDir private Path temp;
    private final VirtualClock clock = new VirtualClock();
    private SplittableRandom random = new SplittableRandom(0);

    @SuppressWarnings("NullAway.Init") // opened in each round
    private LogKV original;

    private int written;

    /** Covers segments that are copied in one chunk and in several. */
    @ParameterizedTest
    @CsvSource({"4096, 30", "65536, 30", "524288, 8"})
    @Tag("long")
    void open_whileTheOtherIsWritten_findsAStateThatItHad(int segmentBytes, int rounds)
            throws IOException {
        Options options = Options.builder().segmentBytes(segmentBytes).freeSpaceFloor(0).build();
        for (int seed = 1; seed <= rounds / Effort.of(3, 1); seed++) {
            random = new SplittableRandom(seed);
            written = 0;
            Path path = temp.resolve("original" + seed);
            Path copy = temp.resolve("copy" + seed);
            original = open(new DiskFileSystem(), path, options);
            for (int bytes = random.nextInt(2 * segmentBytes); bytes > 0; bytes -= 200) {
                put();
            }
            int linked = written;
            link(path, copy);
            try (LogKV copied = open((FileSystem) busy(new DiskFileSystem()), copy, options)) {
                int there = (int) copied.stats().sequence();
                assertThat(there).as("seed %s", seed).isBetween(linked, written);
                for (int i = 0; i < there; i++) {
                    assertThat(copied.get(key(i))).as("seed %s, %s", seed, i).isEqualTo(value(i));
                }
            }
            original.close();
        }
    }

    private void put() {
        Durability durability = random.nextInt(8) == 0 ? Durability.SYNC : Durability.BUFFERED;
        original.put(key(written), value(written), durability);
        written++;
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }

    private static byte[] value(int i) {
        byte[] value = new byte[i * 37 % 350];
        new SplittableRandom(i).nextBytes(value);
        return value;
    }

    private static void link(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        try (var files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.createLink(to.resolve(file.getFileName()), file);
            }
        }
    }

    private LogKV open(FileSystem fileSystem, Path path, Options options) {
        Environment environment =
                new Environment(
                        fileSystem,
                        new SimulatedScheduler(1, clock),
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        return StoreOpener.open(environment, path, options);
    }

    /** Wraps a file system object so that the original store is written to during its reads. */
    private Object busy(Object real) {
        return switch (real) {
            case FileSystem ignored -> proxy(FileSystem.class, real);
            case Directory ignored -> proxy(Directory.class, real);
            case StoreFile ignored -> proxy(StoreFile.class, real);
            case null, default -> real;
        };
    }

    private Object proxy(Class<?> type, Object real) {
        return Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (ignored, method, arguments) -> {
                    if (method.getName().equals("read")) {
                        return read((StoreFile) real, (long) arguments[0], arguments[1]);
                    }
                    try {
                        return busy(method.invoke(real, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private long read(StoreFile file, long offset, Object target) throws IOException {
        MemorySegment bytes = (MemorySegment) target;
        long first = random.nextLong(bytes.byteSize() + 1);
        long count = file.read(offset, bytes.asSlice(0, first));
        if (random.nextInt(3) == 0) {
            for (int puts = random.nextInt(PUTS_MAX); puts > 0; puts--) {
                put();
            }
        }
        return count < first ? count : count + file.read(offset + first, bytes.asSlice(first));
    }
}
