package dev.logkv.tests.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.store.admin.StoreAdmin;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.fs.DirectoryNode;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.backup.BackupFixture;
import dev.logkv.tests.corruption.SmallTrees;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The simulated machine of an {@link OperatorYear}: its files, its clock, the process that writes
 * the production store, and the model of that store.
 */
final class YearSite {

    static final Path STORE = SimulatedStore.PATH;
    static final List<String> BUCKETS = List.of("orders", "cache");
    static final Codec<String> TEXT = Codec.ofString();

    final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    final VirtualClock clock = new VirtualClock();
    final SplittableRandom random;

    /** What the production store must contain, by {@code bucket/key}. */
    final NavigableMap<String, String> model = new TreeMap<>();

    /** How often each outcome occurred; shows that the year did not pass on errors alone. */
    final Map<String, Integer> outcomes = new TreeMap<>();

    private final List<Directory> writerDirectories = new ArrayList<>();
    private final boolean variesCompression;
    private SimulatedStore writer;

    /**
     * @param variesCompression whether each open chooses a compression at random
     */
    YearSite(long seed, boolean variesCompression) {
        this.variesCompression = variesCompression;
        random = new SplittableRandom(seed);
        start();
    }

    LogKV db() {
        return writer.db();
    }

    void start() {
        writerDirectories.clear();
        writer = open(observed(writerDirectories::add), STORE);
    }

    /** Abandons the writer in the middle of its background work. Only its locks are released. */
    void kill() throws IOException {
        writer.scheduler().runPasses(random.nextInt(4));
        for (Directory directory : writerDirectories) {
            directory.close();
        }
        writer = null;
    }

    /** Lets the writer's background tasks run for some time. */
    void run(long millis) {
        writer.scheduler().advance(millis);
    }

    SimulatedStore open(FileSystem files, Path path) {
        long seed = random.nextLong();
        Compression compression =
                variesCompression && seed < 0
                        ? (seed % 2 == 0 ? Compression.LZ4 : Compression.ZSTD)
                        : Compression.NONE;
        return SimulatedStore.open(
                files,
                path,
                Compressed.with(SmallTrees.OPTIONS, compression),
                BackupFixture.SHAPE,
                seed,
                clock,
                Arena::allocate);
    }

    LogKV openReadOnly() {
        return SimulatedStore.openReadOnly(
                        new SimulatedLocation(fs), SmallTrees.OPTIONS, random.nextLong(), clock)
                .db();
    }

    StoreAdmin admin() {
        return new StoreAdmin(fs, new SimulatedScheduler(1, clock), clock, random.split());
    }

    /** Returns the file system with a callback for each directory that is opened. */
    FileSystem observed(Consumer<Directory> opened) {
        fs.useOneThread();
        return Interception.of(
                FileSystem.class,
                (ignored, method, arguments) -> {
                    Object result = Interception.call(fs, method, arguments);
                    if (result instanceof Directory directory) {
                        opened.accept(directory);
                    }
                    return result;
                });
    }

    void count(String outcome) {
        outcomes.merge(outcome, 1, Integer::sum);
    }

    <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    void resetModel(Map<String, String> content) {
        model.clear();
        model.putAll(content);
    }

    static Map<String, String> content(LogKV db) {
        try (Snapshot snapshot = db.snapshot()) {
            return content(db, snapshot);
        }
    }

    static Map<String, String> content(LogKV db, Snapshot snapshot) {
        Map<String, String> content = new TreeMap<>();
        for (String bucket : db.bucketNames()) {
            try (Cursor cursor = snapshot.scan(db.bucket(bucket), Range.all())) {
                while (cursor.next()) {
                    content.put(name(bucket, cursor.key()), TEXT.decode(cursor.value()));
                }
            }
        }
        return content;
    }

    static String name(String bucket, byte[] key) {
        return bucket + "/" + TEXT.decode(key);
    }

    static void removeRange(Map<String, String> content, String bucket, Range range) {
        content.keySet()
                .removeIf(name ->
                        name.startsWith(bucket + "/")
                                && range.contains(
                                        TEXT.encode(name.substring(bucket.length() + 1))));
    }

    /** Fails with the keys that differ; the values are too long to print. */
    static void assertSame(String what, Map<String, String> actual, Map<String, String> expected) {
        Set<String> differing = new TreeSet<>(actual.keySet());
        differing.addAll(expected.keySet());
        differing.removeIf(key -> Objects.equals(actual.get(key), expected.get(key)));
        assertThat(differing).as("wrong keys in %s", what).isEmpty();
    }

    /** Copies the files of a directory, as {@code cp} does. */
    void copy(Path from, Path to) throws IOException {
        try (Directory source = fs.openDirectory(from);
                Directory target = fs.openDirectory(to)) {
            for (String name : source.list()) {
                try (StoreFile in = source.open(name);
                        StoreFile out = target.create(name)) {
                    MemorySegment bytes = MemorySegment.ofArray(new byte[(int) in.size()]);
                    in.read(0, bytes);
                    out.write(0, bytes);
                }
            }
        }
    }

    /** Deletes everything in a directory but keeps the directory, as on a mounted volume. */
    void empty(Path path) throws IOException {
        for (DirectoryNode node : List.copyOf(fs.directories())) {
            if (path.equals(node.path.getParent())) {
                delete(node.path);
            }
        }
        try (Directory directory = fs.openDirectory(path)) {
            for (String name : directory.list()) {
                directory.delete(name);
            }
        }
    }

    void delete(Path path) throws IOException {
        empty(path);
        fs.deleteDirectory(path);
    }

    /** Flips a bit in one of the files whose names match, if there is any. */
    void flipBit(Path path, String pattern) throws IOException {
        try (Directory directory = fs.openDirectory(path)) {
            List<String> names =
                    directory.list().stream().filter(name -> name.matches(pattern)).toList();
            if (names.isEmpty()) {
                return;
            }
            try (StoreFile file = directory.open(anyOf(names))) {
                long offset = random.nextLong(file.size());
                byte[] one = new byte[1];
                file.read(offset, MemorySegment.ofArray(one));
                one[0] ^= (byte) (1 << random.nextInt(8));
                file.write(offset, MemorySegment.ofArray(one));
            }
        }
    }
}
