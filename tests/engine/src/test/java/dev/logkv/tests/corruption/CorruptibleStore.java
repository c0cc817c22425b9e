package dev.logkv.tests.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Compression;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.Stats;
import dev.logkv.Verification;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** A simulated store whose files can be corrupted. */
final class CorruptibleStore implements AutoCloseable {

    final List<Event> events = new ArrayList<>();
    final VirtualClock clock = new VirtualClock();

    private final QuietLog quiet = new QuietLog();
    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final Options options =
            Options.builder()
                    .segmentBytes(16 << 10)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                    .eventListener(events::add)
                    .build();
    private final TreeShape shape;
    private final boolean variesCompression;
    private long seed;
    private SimulatedStore store;

    /**
     * @param seed if it is even, the store is compressed, except after every third restart
     */
    CorruptibleStore(TreeShape shape, long seed) {
        this.variesCompression = seed % 2 == 0;
        this.shape = shape;
        this.seed = seed;
        this.store = open();
    }

    private SimulatedStore open() {
        boolean isCompressed = variesCompression && seed % 3 != 0;
        Compression compression =
                isCompressed
                        ? (seed % 3 == 1 ? Compression.LZ4 : Compression.ZSTD)
                        : Compression.NONE;
        return SimulatedStore.open(fs, Compressed.with(options, compression), shape, seed, clock);
    }

    static byte[] key(int number) {
        return Change.bytes("k" + (100_000 + number));
    }

    LogKV db() {
        return store.db();
    }

    SimulatedScheduler scheduler() {
        return store.scheduler();
    }

    Bucket bucket(String name) {
        return name.isEmpty() ? db() : db().bucket(name);
    }

    void limitDisk(long bytes) {
        fs.limit(bytes);
    }

    void reopen() {
        db().close();
        seed++;
        store = open();
    }

    /** Closes the store and returns its files. */
    SortedMap<String, byte[]> closedFiles() throws IOException {
        db().close();
        return files();
    }

    SortedMap<String, byte[]> files() throws IOException {
        return DamagedStore.filesOf(fs, SimulatedStore.PATH);
    }

    /** Flips bits of one byte. */
    void flip(String name, long offset, int bits) throws IOException {
        flip(fs, name, offset, bits);
    }

    static void flip(SimulatedFileSystem fs, String name, long offset, int bits)
            throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH);
                StoreFile file = directory.open(name)) {
            byte[] one = new byte[1];
            file.read(offset, MemorySegment.ofArray(one));
            one[0] ^= (byte) bits;
            file.write(offset, MemorySegment.ofArray(one));
        }
    }

    List<Stats.CorruptRange> lostRanges() {
        return db().stats().corruptFiles().stream()
                .flatMap(file -> file.ranges().stream())
                .toList();
    }

    /** Closes the store and returns the files that fail verification. */
    List<String> unsoundFiles() {
        assertThat(db().stats().tasks()).allMatch(task -> task.failures() == 0);
        db().close();
        return SimulatedAdmin.of(fs)
                .verify(SimulatedStore.PATH, ProgressListener.NONE)
                .problems()
                .stream()
                .map(Verification.Problem::file)
                .toList();
    }

    @Override
    public void close() throws IOException {
        try (quiet;
                fs) {
            db().close();
            fs.assertNothingLeaked();
        }
    }
}
