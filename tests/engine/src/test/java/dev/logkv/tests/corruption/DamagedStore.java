package dev.logkv.tests.corruption;

import static dev.logkv.testkit.SimulatedStore.PATH;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.Verification;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogLayout;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.store.admin.RepairReport;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.StoreDriver;
import dev.logkv.testkit.crash.StoreReader;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A fixture for corruption tests: the files of a small store, its write history and the location of
 * each log record. Tests modify a copy of the files and then open, verify, repair or compact it on
 * a simulated file system.
 *
 * <p>A point is a position in the history, counted in writes.
 */
public final class DamagedStore {

    private static final long SEED = 5;

    /** Lets thousands of short-lived file systems reuse their memory. */
    private static final SimulatedFileSystem POOLED = SimulatedFileSystem.inMemory();

    /** The outcome of opening a store. */
    sealed interface Outcome {}

    /** Open failed and changed no file. */
    record Refused(LogKVException reason) implements Outcome {}

    /** The store recovered to a point in the history, with the correct contents. */
    record Opened(int point) implements Outcome {}

    /**
     * The store recovered to a point in the history, and then detected corruption. All data that it
     * returned was correct; after a single-bit correction, that may be all of its data.
     */
    record Unreadable(LogKVException.Corruption reason, int point) implements Outcome {}

    final SortedMap<String, byte[]> files;
    final History history;

    /** The last point that is guaranteed to survive a power loss. */
    final int durable;

    final List<LogLayout.Part> parts;
    private final Options options;
    private final TreeShape shape;
    private @Nullable Set<String> values;

    private DamagedStore(
            SortedMap<String, byte[]> files,
            History history,
            int durable,
            Options options,
            TreeShape shape)
            throws IOException {
        this.files = files;
        this.history = history;
        this.durable = durable;
        this.options = options;
        this.shape = shape;
        this.parts = LogLayout.of(logs());
    }

    /**
     * Runs actions, kills the process and returns the store's files. Flushes are made to fail, so
     * all data is in the log.
     */
    static DamagedStore after(long seed, Options options, List<StoreAction> actions, boolean close)
            throws IOException {
        TreeShape shape = TreeShape.of(options.tableBytes());
        return after(seed, options, shape, actions, close, ".*\\.table.*");
    }

    /** Runs actions with flushes enabled, kills the process and returns the store's files. */
    static DamagedStore withTables(
            long seed, Options options, TreeShape shape, List<StoreAction> actions)
            throws IOException {
        return after(seed, options, shape, actions, false, "");
    }

    /**
     * Runs actions, kills the process and returns the store's files.
     *
     * @param impossible a regular expression for the names of files whose creation fails
     */
    private static DamagedStore after(
            long seed,
            Options options,
            TreeShape shape,
            List<StoreAction> actions,
            boolean close,
            String impossible)
            throws IOException {
        History history = new History();
        try (QuietLog ignored = new QuietLog();
                SimulatedFileSystem fs = SimulatedFileSystem.crashable(CrashOptions.of(seed, 3))) {
            fs.faults()
                    .failFrom(
                            EnumSet.of(FileOperation.CREATE), impossible, 1, Faults.Kind.IO_ERROR);
            StoreDriver driver =
                    new StoreDriver(
                            new SimulatedLocation(fs),
                            history,
                            options,
                            shape,
                            seed,
                            new VirtualClock(),
                            Arena::allocate,
                            StoreAccess::submit);
            driver.open();
            actions.forEach(driver::perform);
            if (close) {
                driver.close();
            }
            int durable = history.durable();
            CrashImage image = fs.boundary("now").processDeath();
            driver.close();
            try (SimulatedFileSystem left = image.open()) {
                SortedMap<String, byte[]> files = filesOf(left);
                // A recycled segment has no data, and open deletes it.
                files.values().removeIf(LogLayout::isRecycled);
                return new DamagedStore(files, history, durable, options, shape);
            }
        }
    }

    /** Returns the offset at which a segment's records end, or 0 for an unused segment. */
    int endOfRecords(String segment) {
        return parts.stream()
                .filter(part -> part.file().equals(segment))
                .mapToInt(part -> (int) part.to())
                .max()
                .orElse(0);
    }

    /** Returns the offset of a segment's last record. */
    int startOfLastRecord(String segment) {
        return parts.stream()
                .filter(part -> part.file().equals(segment))
                .mapToInt(part -> (int) part.from())
                .max()
                .orElse(0);
    }

    /** Returns the log segments. */
    SortedMap<String, byte[]> logs() {
        return filesThat(name -> SegmentFiles.number(name).isPresent());
    }

    /**
     * Returns the names of the value segments. The store must have flushed all log segments but the
     * last.
     */
    Set<String> values() throws IOException {
        if (values == null) {
            values =
                    files.keySet().stream().anyMatch(DamagedStore::isOfValues)
                            ? needed()
                            : new TreeSet<>();
            values.removeIf(name -> !isOfValues(name) && SegmentFiles.number(name).isEmpty());
            values.remove(logs().lastKey());
        }
        return values;
    }

    private static boolean isOfValues(String name) {
        return SegmentFiles.valuesNumber(name).isPresent();
    }

    /** Returns the files whose names match a predicate. */
    SortedMap<String, byte[]> filesThat(Predicate<String> isWanted) {
        SortedMap<String, byte[]> found = new TreeMap<>(files);
        found.keySet().removeIf(isWanted.negate());
        return found;
    }

    /** Returns the content of a file. */
    byte[] content(String name) {
        return Objects.requireNonNull(files.get(name), name);
    }

    /**
     * Returns the names of the live files. Finds them by opening the intact store, which deletes
     * obsolete segments and tables that were never installed.
     */
    Set<String> needed() throws IOException {
        try (SimulatedFileSystem fs = POOLED.another()) {
            write(fs, files);
            SimulatedStore store =
                    SimulatedStore.open(fs, options, shape, SEED, new VirtualClock());
            Set<String> needed = new TreeSet<>(filesOf(fs).keySet());
            needed.retainAll(files.keySet());
            needed.addAll(filesThat(name -> ManifestFiles.number(name).isPresent()).keySet());
            store.db().close();
            return needed;
        }
    }

    /** Returns a copy of the files without one of them. */
    SortedMap<String, byte[]> without(String name) {
        SortedMap<String, byte[]> fewer = new TreeMap<>(files);
        fewer.remove(name);
        return fewer;
    }

    /** Returns a copy of the files, with one of them replaced. */
    SortedMap<String, byte[]> with(String name, byte[] content) {
        SortedMap<String, byte[]> changed = new TreeMap<>(files);
        changed.put(name, content);
        return changed;
    }

    /** Returns the point in the history for a sequence number. */
    int point(long sequence) {
        return history.pointOf(sequence);
    }

    /**
     * Opens a store with the given files and reads all of it.
     *
     * @throws AssertionError if the store recovers to a state that never existed, changes a file
     *     before open fails, throws anything but a {@link LogKVException}, or leaks a resource
     */
    Outcome open(SortedMap<String, byte[]> damaged) throws IOException {
        try (SimulatedFileSystem fs = POOLED.another()) {
            write(fs, damaged);
            Outcome outcome = open(fs, damaged);
            fs.assertNothingLeaked();
            return outcome;
        }
    }

    /**
     * Verifies a store with the given files.
     *
     * @throws AssertionError if verification changes a file or leaks a resource
     */
    Verification verify(SortedMap<String, byte[]> damaged) throws IOException {
        return verify(damaged, ProgressListener.NONE);
    }

    /** Verifies a store with the given files, and reports progress to a listener. */
    Verification verify(SortedMap<String, byte[]> damaged, ProgressListener listener)
            throws IOException {
        try (SimulatedFileSystem fs = POOLED.another()) {
            write(fs, damaged);
            Verification found = SimulatedAdmin.of(fs).verify(PATH, listener);
            assertSame(damaged, filesOf(fs));
            fs.assertNothingLeaked();
            return found;
        }
    }

    /** The result of a repair: its report, and the contents of the repaired store. */
    record Repaired(RepairReport report, SortedMap<String, SortedMap<String, String>> content) {

        /** Returns whether the repair reported neither losses nor doubts. */
        boolean isComplete() {
            return report.toRepair(PATH, PATH).isComplete();
        }
    }

    /**
     * Repairs a store with the given files, and reads the repaired store.
     *
     * @throws AssertionError if the repair changes the original files, leaks a resource, or
     *     produces a store that fails verification
     */
    Repaired repair(SortedMap<String, byte[]> damaged) throws IOException {
        return repair(damaged, "");
    }

    /**
     * Repairs a store on a disk that fails to read some of its files.
     *
     * @param unreadable a regular expression for the names of those files
     */
    Repaired repair(SortedMap<String, byte[]> damaged, String unreadable) throws IOException {
        Path aside = Path.of("/damaged");
        try (SimulatedFileSystem fs = POOLED.another()) {
            write(fs, aside, damaged);
            fs.faults()
                    .failFrom(EnumSet.of(FileOperation.READ), unreadable, 1, Faults.Kind.IO_ERROR);
            RepairReport report = SimulatedAdmin.of(fs).repairReport(aside, PATH);
            fs.faults().clear();
            assertSame(damaged, filesOf(fs, aside));
            SimulatedAdmin.assertSound(fs);
            SortedMap<String, SortedMap<String, String>> content = read(fs);
            SimulatedAdmin.assertSound(fs);
            fs.assertNothingLeaked();
            return new Repaired(report, content);
        }
    }

    /** Returns the contents of the intact store. */
    SortedMap<String, SortedMap<String, String>> content() throws IOException {
        try (SimulatedFileSystem fs = POOLED.another()) {
            write(fs, files);
            return read(fs);
        }
    }

    /** Opens a store, reads all of it, and closes it. */
    SortedMap<String, SortedMap<String, String>> read(SimulatedFileSystem fs) {
        SimulatedStore store = SimulatedStore.open(fs, options, shape, SEED, new VirtualClock());
        try {
            return StoreReader.read(store.db(), history.keys());
        } finally {
            store.db().close();
        }
    }

    /**
     * Opens a store with the given files, runs a full compaction, and returns whether it succeeded.
     * After a failure the corrupt file must be unchanged. After a success the file may also remain,
     * if the compaction did not need to rewrite it.
     *
     * @throws AssertionError if a later read returns wrong data or misses an entry
     */
    boolean compactsIn(SortedMap<String, byte[]> damaged, String name) throws IOException {
        try (QuietLog ignored = new QuietLog();
                SimulatedFileSystem fs = POOLED.another()) {
            write(fs, damaged);
            SimulatedStore store;
            try {
                store = SimulatedStore.open(fs, options, shape, SEED, new VirtualClock());
            } catch (LogKVException.Corruption e) {
                expectSame("refused", e.file(), name);
                return false;
            }
            SortedMap<String, SortedMap<String, String>> expected =
                    history.readable(history.begun(), VirtualClock.START_MILLIS);
            boolean compacted = true;
            try {
                store.db().compact();
            } catch (LogKVException e) {
                compacted = false;
                if (!Arrays.equals(filesOf(fs).get(name), damaged.get(name))) {
                    throw new AssertionError(name + " was changed or deleted", e);
                }
            }
            if (compacted && !filesOf(fs).containsKey(name)) {
                expectSame(
                        "compacted",
                        StoreReader.read(store.db(), history.keys()).toString(),
                        expected.toString());
            } else {
                readWhatIsLeft(store.db(), Objects.requireNonNull(expected.get("")), name);
            }
            store.db().close();
            fs.assertNothingLeaked();
            return compacted;
        }
    }

    private Outcome open(SimulatedFileSystem fs, SortedMap<String, byte[]> damaged)
            throws IOException {
        SimulatedStore store;
        try {
            store = SimulatedStore.open(fs, options, shape, SEED, new VirtualClock());
        } catch (LogKVException e) {
            assertSame(damaged, filesOf(fs));
            return new Refused(e);
        }
        int point = history.pointOf(store.db().stats().sequence());
        if (point < 0) {
            throw new AssertionError("came up in the middle of a batch");
        }
        SortedMap<String, SortedMap<String, String>> expected =
                history.readable(point, VirtualClock.START_MILLIS);
        Outcome outcome = new Opened(point);
        try {
            SortedMap<String, SortedMap<String, String>> found =
                    StoreReader.read(store.db(), history.keys());
            if (!found.equals(expected)) {
                throw new AssertionError("came up after " + point + " writes with " + found);
            }
            for (Stats.CorruptFile file : store.db().stats().corruptFiles()) {
                var reported =
                        new LogKVException.Corruption(file.file(), file.offset(), file.problem());
                outcome = new Unreadable(reported, point);
            }
        } catch (LogKVException.Corruption e) {
            readWhatIsLeft(store.db(), Objects.requireNonNull(expected.get("")), e.file());
            outcome = new Unreadable(e, point);
        }
        store.db().close();
        return outcome;
    }

    /**
     * Reads each key and then scans. Each read must return correct data or report the given file as
     * corrupt.
     */
    private void readWhatIsLeft(LogKV db, SortedMap<String, String> expected, String file) {
        for (String key : history.keys()) {
            try {
                byte[] value = db.get(Change.bytes(key));
                expectSame(key, value == null ? null : Change.text(value), expected.get(key));
            } catch (LogKVException.Corruption e) {
                expectSame(key, e.file(), file);
            }
        }
        List<String> keys = List.copyOf(expected.keySet());
        int shown = 0;
        try (Cursor cursor = db.scan(Range.all())) {
            while (cursor.next()) {
                expectSame("scan", Change.text(cursor.key()), keys.get(shown));
                expectSame("scan", Change.text(cursor.value()), expected.get(keys.get(shown)));
                shown++;
            }
            expectSame("scan", String.valueOf(shown), String.valueOf(keys.size()));
        } catch (LogKVException.Corruption e) {
            expectSame("scan", e.file(), file);
        }
    }

    private static void expectSame(String what, @Nullable String found, @Nullable String expected) {
        if (!Objects.equals(found, expected)) {
            throw new AssertionError(what + ": " + found + ", expected " + expected);
        }
    }

    private static void write(SimulatedFileSystem fs, SortedMap<String, byte[]> files)
            throws IOException {
        write(fs, PATH, files);
    }

    public static void write(SimulatedFileSystem fs, Path path, SortedMap<String, byte[]> files)
            throws IOException {
        try (Directory directory = fs.openDirectory(path)) {
            for (var file : files.entrySet()) {
                try (StoreFile created = directory.create(file.getKey())) {
                    created.write(0, MemorySegment.ofArray(file.getValue()));
                }
            }
        }
    }

    private static SortedMap<String, byte[]> filesOf(SimulatedFileSystem fs) throws IOException {
        return filesOf(fs, PATH);
    }

    public static SortedMap<String, byte[]> filesOf(SimulatedFileSystem fs, Path path)
            throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        try (Directory directory = fs.openDirectory(path)) {
            for (String name : directory.list()) {
                try (StoreFile file = directory.open(name)) {
                    byte[] content = new byte[(int) file.size()];
                    file.read(0, MemorySegment.ofArray(content));
                    files.put(name, content);
                }
            }
        }
        return files;
    }

    public static void assertSame(
            SortedMap<String, byte[]> before, SortedMap<String, byte[]> after) {
        boolean same =
                before.keySet().equals(after.keySet())
                        && before.keySet().stream()
                                .allMatch(n -> Arrays.equals(before.get(n), after.get(n)));
        if (!same) {
            throw new AssertionError("files have changed");
        }
    }
}
