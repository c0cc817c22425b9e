package dev.logkv.tests.backup;

import static dev.logkv.build.Utf8.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.DiskLocation;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.FsyncReach;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a store and a hard-linked copy of it, as made by {@code cp -al}. Writes to one must never
 * change the other.
 */
@Tag("slow")
class LinkedStoreTest {

    private static final int KEYS = 24;

    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(Options.SEGMENT_BYTES_MIN)
                    .freeSpaceFloor(0)
                    .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                    .build();

    private static final TreeShape SHAPE = new TreeShape(1 << 10, 2, 1, 512);

    @TempDir private Path temp;
    private final VirtualClock clock = new VirtualClock();

    @ParameterizedTest
    @CsvSource({"original, copy, false", "copy, original, false", "original, copy, true"})
    @Tag("long")
    void write_toOne_leavesTheOtherAsItIs(String first, String second, boolean wasKilled)
            throws IOException {
        Path original = temp.resolve("original");
        create(original, wasKilled);
        link(original, temp.resolve("copy"));
        Path one = temp.resolve(first);
        Path other = temp.resolve(second);
        Map<String, ByteBuffer> before = files(other);

        useUp(one, "one");
        assertThat(files(other)).as("the other, byte for byte").isEqualTo(before);

        before = files(one);
        useUp(other, "other");
        assertThat(files(one)).as("the one, byte for byte").isEqualTo(before);
        check(one, "one");
        check(other, "other");
    }

    @Test
    void write_toBothInTurn_eachHasItsOwn() throws IOException {
        Path original = temp.resolve("original");
        Path copy = temp.resolve("copy");
        create(original, true);
        link(original, copy);
        try (LogKV one = open(original);
                LogKV other = open(copy)) {
            for (int round = 0; round < 3; round++) {
                write(one, "one", round);
                write(other, "other", round);
            }
        }
        check(original, "one");
        check(copy, "other");
    }

    /** A crash at any point while open copies the shared segments must leave both stores intact. */
    @Test
    void open_crashWhileFilesAreCopied_leavesBothWhole() throws IOException {
        Path copy = Path.of("/copy");
        try (SimulatedFileSystem fs =
                SimulatedFileSystem.crashable(CrashOptions.of(1, 20, FsyncReach.WRITTEN))) {
            SimulatedStore store = open(fs);
            write(store.db(), "both", 0);
            store.db().close();
            fs.linkAll(SimulatedStore.PATH, copy);
            Map<String, ByteBuffer> linked = files(fs, copy);
            List<String> wrong = new ArrayList<>();
            LongAdder images = new LongAdder();
            fs.onBoundary(boundary ->
                    boundary.images(0)
                            .forEach(image -> {
                                images.increment();
                                wrong.addAll(goOnFrom(image, copy, linked));
                            }));
            store = open(fs);
            fs.onBoundary(null);
            store.db().close();
            assertThat(wrong).isEmpty();
            assertThat(images.sum()).isGreaterThan(50);
            assertThat(files(fs, copy)).isEqualTo(linked);
        }
    }

    /** Returns failures instead of throwing them, because it runs inside the engine's I/O calls. */
    private List<String> goOnFrom(CrashImage image, Path copy, Map<String, ByteBuffer> linked) {
        try (SimulatedFileSystem left = image.openCrashable(CrashOptions.of(1, 3))) {
            SimulatedStore store = open(left);
            assertThat(store.db().stats().sequence()).isEqualTo(KEYS);
            write(store.db(), "one", 1);
            store.db().close();
            assertThat(files(left, copy)).isEqualTo(linked);
            return List.of();
        } catch (IOException | RuntimeException | AssertionError e) {
            return List.of(image + ": " + e);
        }
    }

    private SimulatedStore open(SimulatedFileSystem fs) {
        return SimulatedStore.open(fs, OPTIONS, SHAPE, 1, clock);
    }

    private static Map<String, ByteBuffer> files(SimulatedFileSystem fs, Path path)
            throws IOException {
        Map<String, ByteBuffer> files = new TreeMap<>();
        try (Directory directory = fs.openDirectory(path)) {
            for (String name : directory.list()) {
                try (StoreFile file = directory.open(name)) {
                    byte[] content = new byte[(int) file.size()];
                    file.read(0, MemorySegment.ofArray(content));
                    files.put(name, ByteBuffer.wrap(content));
                }
            }
        }
        return files;
    }

    /** The links are made while the store has a file waiting to be recycled. */
    @Test
    void recycle_fileThatWasLinkedMeanwhile_isLeftToTheCopy() throws IOException {
        Path original = temp.resolve("original");
        Path copy = temp.resolve("copy");
        try (LogKV store = open(original)) {
            write(store, "one", 0);
            store.flush();
            link(original, copy);
            Map<String, ByteBuffer> before = files(copy);
            List<String> closed = new ArrayList<>(before.keySet());
            closed.remove(store.stats().segments().getLast().file());
            for (int round = 1; round < 3; round++) {
                write(store, "one", round);
                store.flush();
            }
            Map<String, ByteBuffer> after = files(copy);
            for (String name : closed) {
                assertThat(after.get(name)).as(name).isEqualTo(before.get(name));
            }
        }
    }

    /**
     * Creates a store with a log, tables and separated values, plus a torn tail if it was killed.
     */
    private void create(Path path, boolean wasKilled) throws IOException {
        Path running = wasKilled ? temp.resolve("running") : path;
        try (LogKV store = open(running)) {
            write(store, "both", 0);
            store.compact();
            write(store, "both", 1);
            store.flush();
            write(store, "both", 2);
            if (wasKilled) {
                String active = store.stats().segments().getLast().file();
                long end = store.stats().segments().getLast().usedBytes();
                DiskLocation.copy(running, path);
                try (var file =
                        Files.newByteChannel(path.resolve(active), StandardOpenOption.WRITE)) {
                    file.position(end).write(UTF_8.encode("half of a record"));
                }
            }
        }
    }

    private static void link(Path from, Path to) throws IOException {
        // Elsewhere, the JVM cannot read link counts, and the manual forbids such copies.
        assumeTrue(from.getFileSystem().supportedFileAttributeViews().contains("unix"));
        Files.createDirectory(to);
        for (Path file : filesOf(from)) {
            Files.createLink(to.resolve(file.getFileName()), file);
        }
    }

    private static List<Path> filesOf(Path path) throws IOException {
        try (var files = Files.list(path)) {
            return files.toList();
        }
    }

    private static Map<String, ByteBuffer> files(Path path) throws IOException {
        Map<String, ByteBuffer> files = new TreeMap<>();
        for (Path file : filesOf(path)) {
            files.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
        }
        return files;
    }

    /** Writes until every original file has been compacted away, deleted or recycled. */
    private void useUp(Path path, String text) {
        for (int round = 0; round < 3; round++) {
            try (LogKV store = open(path)) {
                write(store, text, round);
                if (round % 2 == 0) {
                    store.flush();
                }
                write(store, text, round);
                store.compact();
                write(store, text, round);
            }
        }
    }

    private static void write(LogKV store, String text, int round) {
        for (int key = 0; key < KEYS; key++) {
            Durability durability = key % 12 == 0 ? Durability.SYNC : Durability.BUFFERED;
            store.put(bytes("key" + key), value(text, key, round), durability);
        }
    }

    private void check(Path path, String text) {
        try (LogKV store = open(path)) {
            for (int key = 0; key < KEYS; key++) {
                String value = new String(store.get(bytes("key" + key)), UTF_8);
                assertThat(value).startsWith(text + " " + key + " ");
            }
        }
    }

    private static byte[] value(String text, int key, int round) {
        return bytes("%s %s %s %s".formatted(text, key, round, "v".repeat(key * 40)));
    }

    private LogKV open(Path path) {
        Environment environment =
                new Environment(
                        new DiskFileSystem(),
                        new SimulatedScheduler(1, clock),
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        return StoreOpener.open(environment, path, OPTIONS, SHAPE);
    }
}
