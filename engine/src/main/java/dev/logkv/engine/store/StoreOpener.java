package dev.logkv.engine.store;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.fs.MemoryFileSystem;
import dev.logkv.engine.base.fs.QuotaDirectory;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.log.RecoveredLog;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.log.recovery.LogRecovery;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.store.admin.OtherDatabase;
import dev.logkv.engine.store.admin.StoreAdmin;
import dev.logkv.engine.store.background.TableSet;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.table.StoredCompression;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.compaction.ValueSettings;
import dev.logkv.engine.tree.version.FileNames;
import dev.logkv.engine.tree.version.Manifest;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Opens stores; the entry point from the public API into the engine. It locks the directory,
 * recovers the manifest, replays the log into memtables, and starts the background tasks.
 */
public final class StoreOpener {

    /**
     * About how many segments and level-0 runs can wait for flush and compaction while writers are
     * throttled. An in-memory store sizes its files so that these fit the memory budget.
     */
    private static final int GARBAGE_FILES = 32;

    /**
     * The minimum file size of an in-memory store. Each file uses a file descriptor, so there must
     * not be too many.
     */
    private static final long MEMORY_FILE_BYTES_MIN = 1 << 20;

    private final Environment environment;
    private final Options options;
    private final TreeShape shape;
    private final Events events;
    private final Health health;

    private StoreOpener(Environment environment, Options options, TreeShape shape) {
        this.environment = environment;
        this.options = options;
        this.shape = shape;
        this.events = new Events(options.eventListener(), environment.scheduler());
        this.health = new Health(events);
    }

    /** Opens the store in a directory of the real file system. */
    public static LogKV open(Path directory, Options options) {
        String name = String.valueOf(directory.getFileName());
        return open(Environment.real(new DiskFileSystem(), name, options), directory, options);
    }

    /** See {@link LogKV#compressionOf}. */
    public static Compression compressionOf(Path path) {
        DiskFileSystem fileSystem = new DiskFileSystem();
        try {
            if (!fileSystem.isDirectory(path)) {
                return Compression.LZ4;
            }
            try (Directory directory = fileSystem.openDirectoryForReading(path)) {
                return StoredCompression.of(directory);
            }
        } catch (IOException e) {
            throw new LogKVException.Io("cannot open the store in " + path + ": " + e, e);
        }
    }

    /** Opens an empty store that exists until it is closed. */
    public static LogKV inMemory(Options options) {
        MemoryFileSystem fileSystem = new MemoryFileSystem();
        Environment environment = Environment.real(fileSystem, "memory", options);
        return open(
                environment,
                Path.of("in-memory"),
                withSmallFiles(options, fileSystem.deviceBytes()));
    }

    private static Options withSmallFiles(Options options, long deviceBytes) {
        long budget = Math.min(options.memoryBudget(), options.resources().memoryBudget());
        long fileBytes =
                Math.max(MEMORY_FILE_BYTES_MIN, Long.highestOneBit(budget / GARBAGE_FILES));
        return new Options(
                options.durability(),
                options.syncInterval(),
                Math.min(options.segmentBytes(), fileBytes),
                options.memoryBudget(),
                Math.min(options.tableBytes(), fileBytes),
                options.valueSeparationBytes(),
                options.compression(),
                options.freeSpaceFloor(
                        options.diskBytesMax() == 0
                                ? deviceBytes
                                : Math.min(deviceBytes, options.diskBytesMax())),
                options.stallTimeout(),
                options.eventListener(),
                options.resources(),
                options.expiryClock(),
                0, // no disk to scrub
                options.diskBytesMax(),
                options.logClock());
    }

    /** Opens the store in a directory of any file system. */
    public static LogKV open(Environment environment, Path directory, Options options) {
        return open(environment, directory, options, TreeShape.of(options.tableBytes()));
    }

    /** Opens a store with a custom LSM tree shape. */
    public static LogKV open(
            Environment environment, Path directory, Options options, TreeShape shape) {
        StoreOpener opener = new StoreOpener(environment, options, shape);
        try {
            return opener.open(directory);
        } finally {
            opener.events.await();
        }
    }

    private LogKV open(Path directory) {
        FailedOpen undo = new FailedOpen(environment.scheduler());
        try {
            Store store =
                    new Store(
                            environment.scheduler().call("open", () -> openParts(directory, undo)));
            undo.dismiss();
            return store;
        } catch (Throwable failure) {
            undo.clean(failure);
            throw failure instanceof IOException
                    ? new LogKVException.Io(
                            "cannot open the store in " + directory + ": " + failure, failure)
                    : Faults.rethrow(failure);
        }
    }

    /** Opens a store read-only in a directory of the real file system. */
    public static LogKV openReadOnly(Path directory, Options options) {
        String name = String.valueOf(directory.getFileName());
        return openReadOnly(
                Environment.real(new DiskFileSystem(), name, options), directory, options);
    }

    /** Opens a store read-only in a directory of any file system. */
    public static LogKV openReadOnly(Environment environment, Path directory, Options options) {
        Events events = new Events(options.eventListener(), environment.scheduler());
        FailedOpen undo = new FailedOpen(environment.scheduler());
        try {
            StoreReader reader =
                    environment
                            .scheduler()
                            .call(
                                    "open",
                                    () ->
                                            StoreReader.open(
                                                    environment, options, events, directory));
            undo.reader = reader;
            undo.parts = reader.parts();
            Store store = new Store(reader);
            undo.dismiss();
            return store;
        } catch (Throwable failure) {
            undo.clean(failure);
            if (!(failure instanceof IOException e)) {
                throw Faults.rethrow(failure);
            }
            throw new LogKVException.Io(
                    FileFailure.isMissing(e)
                            ? "there is no store in " + directory
                            : "cannot read the store in " + directory + ": " + e,
                    e);
        } finally {
            events.await();
        }
    }

    private StoreParts openParts(Path path, FailedOpen undo) throws IOException {
        if (options.compression() != Compression.AUTO) {
            Compressors.of(options.compression()); // throws before any write if it cannot run
        }
        StoreAdmin.checkNotInterrupted(environment.fileSystem(), path);
        Directory directory = environment.fileSystem().openDirectory(path);
        undo.directory = directory;
        // Check before locking, because RocksDB's lock file has the same name as ours.
        Optional<String> other =
                OtherDatabase.describe(environment.fileSystem(), path, directory.list());
        if (other.isPresent()) {
            throw new LogKVException.Io(
                    "cannot create a store in " + path + ": " + other.get(), null);
        }
        directory.lock();
        warnOfTakeover(directory);
        FileNames.settle(directory);
        StoredManifest.forgetFinishedRestore(directory);
        if (options.diskBytesMax() != 0) {
            directory = QuotaDirectory.of(directory, options.diskBytesMax());
        }
        Manifest manifest = openManifest(directory);
        Residency residency =
                Residency.open(directory, environment.reads(), options.memoryBudget());
        // Closes the manifest and the residency on failure.
        TableSet tables = TableSet.open(directory, manifest, residency);
        try {
            StoreParts parts = openLog(directory, manifest, tables);
            undo.parts = parts;
            return parts;
        } catch (Throwable failure) {
            Cleanup.after(failure, tables::close);
            throw failure;
        }
    }

    private void warnOfTakeover(Directory directory) {
        Directory.Takeover takeover = directory.takeover();
        if (takeover != null) {
            events.warn(
                    "%s has not closed the store; this process takes it over. Stop that process if"
                            + " it is still running",
                    directory.path() + ": " + takeover.holder());
        }
    }

    private Manifest openManifest(Directory directory) throws IOException {
        Manifest recovered = Manifest.recover(directory);
        if (recovered == null) {
            StoredManifest.checkNotLost(directory);
            long hashSeed = environment.random().nextLong();
            return Manifest.create(directory, newStoreId(), hashSeed);
        }
        if (StoredManifest.anyDataFile(directory).isEmpty()) {
            beginAgain(directory, recovered);
        }
        return recovered;
    }

    /**
     * Resumes the interrupted creation of a store. The earlier process may have crashed before the
     * manifest's directory entry was durable. A first segment that survived without it would look
     * like a store that has lost its manifest.
     */
    private static void beginAgain(Directory directory, Manifest recovered) throws IOException {
        try {
            if (!recovered.version().isNew() && !SegmentFiles.isFirstUnnamed(directory.list())) {
                throw new LogKVException.Corruption(
                        SegmentFiles.name(recovered.version().log().number()),
                        0,
                        "the file is missing; it is the first segment of the log");
            }
            recovered.rollToBegin();
        } catch (Throwable failure) {
            Cleanup.after(failure, recovered::close);
            throw failure;
        }
    }

    private StoreParts openLog(Directory directory, Manifest manifest, TableSet tables)
            throws IOException {
        StoreAssembly assembly =
                new StoreAssembly(
                        environment,
                        options,
                        shape,
                        events,
                        health,
                        directory,
                        manifest,
                        tables,
                        false);
        try (RecoveredMemtables memtables =
                new RecoveredMemtables(
                        environment.memory(),
                        manifest.hashSeed(),
                        ValueSettings.of(options).separatedFrom())) {
            RecoveredLog recovered =
                    new LogRecovery(directory, assembly.factory(), memtables)
                            .recover(
                                    manifest.storeId(),
                                    manifest.version().log(),
                                    SegmentSizes.first(
                                            options.segmentBytes(), directory.freeBytes()),
                                    environment.clock().millis());
            try {
                if (recovered.cut() != null) {
                    events.fire(recovered.cut());
                }
                boolean isSettled = isSettled(directory, manifest);
                IOException refusal = isSettled ? null : keep(manifest);
                if (isSettled || (refusal == null && manifest.isAlone())) {
                    FinishedSegments finished = assembly.finished();
                    if (!deleteObsolete(directory, tables)) {
                        skipNumbersInUse(directory, manifest);
                    }
                    finished.takeOver(
                            obsolete(recovered, tables),
                            environment.scheduler().millis(),
                            environment.clock());
                    if (!isSettled) { // the deletions may have freed enough space
                        finished.makeRoom(manifest.rollBytes());
                        isSettled(directory, manifest);
                    }
                } else {
                    skipNumbersInUse(directory, manifest);
                }
                StoreParts parts = assembly.assemble(recovered, memtables);
                memtables.keep();
                refusal = recovered.refusal() != null ? recovered.refusal() : refusal;
                if (refusal != null) {
                    health.poison(
                            "there is no space to make the end of the log durable:"
                                    + " free some disk space and reopen the store",
                            refusal);
                }
                return parts;
            } catch (Throwable failure) {
                Cleanup.after(failure, recovered::close);
                throw failure;
            }
        }
    }

    /**
     * Starts a new manifest, which discards anything that an earlier process left after the end of
     * the current one. Returns false if there is no space for it. The store then still opens, so
     * that it can be read, and the next flush starts the new manifest.
     */
    private static boolean isSettled(Directory directory, Manifest manifest) throws IOException {
        try {
            manifest.rollBegun();
            return true;
        } catch (IOException e) {
            // Detect a full disk by the error message or by the free space. Neither is reliable
            // alone: the message may be localized, and the free space is an estimate.
            if (FullDevice.isReasonOf(e) || directory.freeBytes() < manifest.rollBytes()) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Makes the current manifest durable without starting a new one. It records where the log
     * starts, so losing it would also lose all later writes.
     *
     * @return null on success, or the exception if there is no space for this either
     */
    private static @Nullable IOException keep(Manifest manifest) throws IOException {
        try {
            manifest.keep();
            return null;
        } catch (IOException e) {
            if (FullDevice.isReasonOf(e)) {
                return e;
            }
            throw e;
        }
    }

    /**
     * Advances the file number past files left by an earlier process. They are not deleted, so
     * their numbers must not be reused.
     */
    private static void skipNumbersInUse(Directory directory, Manifest manifest)
            throws IOException {
        for (String name : directory.list()) {
            TableFiles.number(name).ifPresent(manifest::skipTo);
            SegmentFiles.valuesNumber(name).ifPresent(manifest::skipTo);
        }
    }

    /** Returns the numbers of the flushed segments that no table has value pointers into. */
    private static List<Long> obsolete(RecoveredLog recovered, TableSet tables) {
        return recovered.obsolete().stream()
                .map(name -> SegmentFiles.number(name).orElseThrow())
                .filter(number -> !tables.listsSegment(number))
                .toList();
    }

    /**
     * Deletes the tables and value segments that the version does not list, such as the output of
     * flushes and compactions that were never installed. Called only after all required files have
     * been found.
     *
     * @return false if a deletion was deferred
     */
    private static boolean deleteObsolete(Directory directory, TableSet tables) throws IOException {
        boolean areGone = true;
        for (String name : directory.list()) {
            OptionalLong table = TableFiles.number(name);
            OptionalLong values = SegmentFiles.valuesNumber(name);
            if ((table.isPresent() && !tables.lists(table.getAsLong()))
                    || (values.isPresent()
                            && !tables.listsSegment(SegmentId.ofValues(values.getAsLong())))) {
                areGone &= directory.discard(name);
            }
        }
        return areGone;
    }

    private UUID newStoreId() {
        return new UUID(environment.random().nextLong(), environment.random().nextLong());
    }
}
