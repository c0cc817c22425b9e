package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The manifest: a durable log of version edits. A manifest file starts with a complete version,
 * followed by edits. When the file is full, the manifest rolls to a new one. Thread-safe, but for
 * engine threads only.
 *
 * <p>Only the file with the highest number is authoritative. It is renamed into place after its
 * bytes are durable, so it is always complete. It supersedes all earlier files, which are deleted
 * once its name is durable too.
 *
 * <p>One rule therefore handles every fault: after a failure, the current file is never written
 * again, because it is unknown which of its bytes are on disk. The next edit starts a new file,
 * whose complete version settles whether the failed edit took effect. The next edit also starts a
 * new file if a checkpoint or other copy shares the current one through a hard link.
 *
 * <p>A recovered manifest is treated like one that has failed. Its name may not be durable. Its
 * last bytes may have come from the page cache after another process failed to sync them, and a
 * power loss would remove them. So do not delete files, even those that the recovered version no
 * longer lists, until {@link #install} or {@link #roll} has succeeded once, or {@link #keep} has
 * succeeded and {@link #isAlone} is true.
 */
public final class Manifest implements AutoCloseable {

    /**
     * The base space for edits in each file: enough for a few hundred edits in a store with few
     * tables. It is small because idle stores allocate it too, and starting a new file is cheap.
     */
    private static final long ROOM_BYTES = 64 << 10;

    /**
     * The assumed size of the next edit, for disk space estimates. Nearly every edit is smaller.
     */
    private static final long EDIT_BYTES = 16 << 10;

    private final Directory directory;
    private final UUID storeId;
    private final long hashSeed;
    private final long roomBytes;
    private final AtomicLong nextNumber;

    private volatile Version version;
    private volatile long fileBytes;

    // The fields below are guarded by this.

    /** The number of the last file that was recovered or started. */
    private long lastFile;

    /** The file for the next edit, or null if that edit starts a new file. */
    private @Nullable ManifestFile file;

    /** Whether an edit that failed might be on disk anyway, and so take effect after a crash. */
    private boolean isUndecided;

    private boolean closed;

    private Manifest(
            Directory directory,
            UUID storeId,
            long hashSeed,
            long roomBytes,
            Version version,
            long lastFile) {
        this.directory = directory;
        this.storeId = storeId;
        this.hashSeed = hashSeed;
        this.roomBytes = roomBytes;
        this.version = version;
        this.lastFile = lastFile;
        this.nextNumber = new AtomicLong(version.nextNumber());
    }

    /**
     * Creates the manifest of a new store. It is durable when this returns.
     *
     * @throws IllegalStateException if the directory already has a manifest
     */
    public static Manifest create(Directory directory, UUID storeId, long hashSeed)
            throws IOException {
        return create(directory, storeId, hashSeed, Version.EMPTY, ROOM_BYTES);
    }

    /**
     * Creates a manifest that starts with the given version, whose tables must be durable.
     *
     * @throws IllegalStateException if the directory already has a manifest
     */
    public static Manifest create(Directory directory, UUID storeId, long hashSeed, Version version)
            throws IOException {
        return create(directory, storeId, hashSeed, version, ROOM_BYTES);
    }

    /** Creates a manifest whose files have space for at least {@code roomBytes} of edits. */
    static Manifest create(
            Directory directory, UUID storeId, long hashSeed, Version version, long roomBytes)
            throws IOException {
        long newest = StoredManifest.newestNumber(directory);
        if (newest > 0) {
            throw new IllegalStateException(
                    directory.path() + " already has a manifest: " + ManifestFiles.name(newest));
        }
        Manifest manifest = new Manifest(directory, storeId, hashSeed, roomBytes, version, newest);
        manifest.roll();
        return manifest;
    }

    /**
     * Reads the newest manifest of a directory, or returns null if it has none. Nothing is written
     * until the first {@link #install} or {@link #roll}.
     *
     * @throws LogKVException.Corruption if it is corrupt. An older manifest is no fallback, because
     *     it may list deleted tables
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public static @Nullable Manifest recover(Directory directory) throws IOException {
        return recover(directory, ROOM_BYTES);
    }

    static @Nullable Manifest recover(Directory directory, long roomBytes) throws IOException {
        StoredManifest stored = StoredManifest.newest(directory);
        if (stored == null) {
            return null;
        }
        stored.checkLogEnd(directory);
        return new Manifest(directory, stored, roomBytes);
    }

    /** Returns a read-only manifest for a store that another process writes. */
    public static Manifest forReading(Directory directory, StoredManifest stored) {
        return new Manifest(directory, stored, ROOM_BYTES);
    }

    private Manifest(Directory directory, StoredManifest stored, long roomBytes) {
        this(
                directory,
                stored.storeId(),
                stored.hashSeed(),
                roomBytes,
                stored.version(),
                stored.number());
        fileBytes = stored.bytes();
    }

    /**
     * Switches to a newer state that another process has written. For read-only manifests.
     *
     * @throws LogKVException.Corruption if it belongs to another store
     */
    public synchronized void follow(StoredManifest newer) {
        newer.checkStore(storeId, hashSeed, version.branch());
        version = newer.version();
    }

    public UUID storeId() {
        return storeId;
    }

    /** Returns the seed of the key hash in all tables. */
    public long hashSeed() {
        return hashSeed;
    }

    /**
     * Returns the current version. It is durable, except just after recovery; see the class
     * comment.
     */
    public Version version() {
        return version;
    }

    /**
     * Makes the recovered manifest durable when there is no disk space for a new file. The previous
     * writer may have died before syncing the last edit, or that sync may have failed. The entire
     * file is therefore rewritten in place and synced.
     */
    public synchronized void keep() throws IOException {
        try (StoreFile newest =
                directory.open(ManifestFiles.name(StoredManifest.newestNumber(directory)))) {
            newest.write(0, MemorySegment.ofArray(ManifestFile.read(newest)));
            newest.fsync();
        }
        directory.sync();
    }

    /**
     * Returns whether the directory has exactly one manifest file. If so, that file's name is
     * durable, because older manifests are deleted only after the newest manifest's name is
     * durable.
     */
    public boolean isAlone() throws IOException {
        return directory.list().stream()
                        .filter(name -> ManifestFiles.number(name).isPresent())
                        .count()
                == 1;
    }

    /** Returns a number for a new table or run. No number is returned twice. */
    public long newNumber() {
        return nextNumber.getAndIncrement();
    }

    /**
     * Ensures that {@link #newNumber} returns only numbers above the given one, which is in use.
     */
    public void skipTo(long number) {
        nextNumber.accumulateAndGet(number + 1, Math::max);
    }

    /**
     * Makes an edit durable and returns the resulting version.
     *
     * @throws IllegalStateException if the edit is invalid for the current version; nothing was
     *     written
     * @throws IOException on an I/O error. The edit may or may not survive a crash. The next
     *     successful call settles that by starting a new file; delete nothing until then
     */
    public synchronized Version install(Edit edit) throws IOException {
        checkOpen();
        Version next = version.apply(edit);
        nextNumber.accumulateAndGet(next.nextNumber(), Math::max);
        byte[] record = ManifestRecord.of(edit);
        ManifestFile present = file;
        if (present != null && present.hasRoom(record.length) && !isLinked()) {
            append(present, record);
        } else {
            begin(next);
        }
        // The edit is durable, so nothing may throw from here on: the caller would delete the files
        // that the edit has added.
        version = next;
        return next;
    }

    /**
     * Starts a new file with the current version, and deletes the older files.
     *
     * @throws IOException as for {@link #install}
     */
    public synchronized void roll() throws IOException {
        checkOpen();
        begin(version);
    }

    /**
     * Records the last segment of a closed log, so that its absence is noticed. The edit adds a
     * segment without references, and so leaves the version unchanged.
     */
    public synchronized void recordLogEnd(long segment, long fileBytes) throws IOException {
        if (segment > version.log().number()) {
            if (editBytes() > 0 || isLinked()) {
                roll();
            }
            install(new Edit(List.of(new VersionChange.AddSegment(segment, fileBytes))));
        }
    }

    /**
     * Like {@link #recordLogEnd(long, long)}, for a copy whose segments are all complete and
     * durable.
     */
    public synchronized void recordLogEnd() throws IOException {
        long last =
                directory.list().stream()
                        .mapToLong(name -> SegmentFiles.number(name).orElse(0))
                        .max()
                        .orElse(0);
        if (last > version.log().number()) {
            try (StoreFile segment = directory.open(SegmentFiles.name(last))) {
                recordLogEnd(last, segment.size());
            }
        }
    }

    /**
     * Starts a new file if the current one has edits, which name the first and last keys of deleted
     * tables.
     */
    public synchronized void forgetEdits() throws IOException {
        if (file == null || file.hasEdits()) {
            roll();
        }
    }

    /**
     * Like {@link #roll}, for a store whose only valid file is its manifest. The new manifest
     * records that the log has not been started. If the process dies before it creates the first
     * segment, the missing log is then not mistaken for data loss.
     */
    public synchronized void rollToBegin() throws IOException {
        checkOpen();
        Version next = version.withLogToBegin();
        begin(next);
        version = next;
    }

    /**
     * Like {@link #roll}, but records that the log has been started. From then on, missing log
     * files mean data loss.
     */
    public synchronized void rollBegun() throws IOException {
        checkOpen();
        // Sync the directory first, or a crash could keep the manifest but lose the first segment.
        directory.sync();
        Version begun = version.withBegunLog();
        begin(begun);
        version = begun;
        nextNumber.accumulateAndGet(begun.nextNumber(), Math::max);
    }

    /**
     * Returns whether an edit that failed might be on disk anyway, and so take effect after a
     * crash. The uncertainty ends once a new manifest file has been started.
     */
    public synchronized boolean isUndecided() {
        return isUndecided;
    }

    /** Returns the size of the current file, in bytes. Does not block. */
    public long fileBytes() {
        return fileBytes;
    }

    /** Returns the size that a new manifest file would have now, in bytes. */
    public long rollBytes() {
        return ManifestFile.capacity(ManifestRecord.of(version), roomBytes);
    }

    /**
     * Returns the size in bytes of a new manifest file with only the base space for edits, which
     * suffices on a full disk.
     */
    public long rollBytesMin() {
        return ManifestFile.length(ManifestRecord.of(version), roomBytes);
    }

    /** Returns the disk space that the next edit needs: 0 unless it starts a new file. */
    public synchronized long editBytes() {
        return file != null && file.hasRoom(EDIT_BYTES) ? 0 : rollBytesMin();
    }

    /**
     * Returns whether the current file has another hard link. It then belongs to a copy of the
     * store too, and must not be modified.
     */
    private boolean isLinked() throws IOException {
        return directory.links(ManifestFiles.name(lastFile)) > 1;
    }

    private void append(ManifestFile present, byte[] record) throws IOException {
        assert !isUndecided : "a file is never written again after a failure";
        file = null;
        try {
            present.append(record);
        } catch (Throwable failure) {
            isUndecided = true;
            Cleanup.after(failure, present::close);
            throw failure;
        }
        file = present;
    }

    /**
     * Starts a new file with the given version, and deletes the older files. If the initial check
     * for free disk space fails, the current file stays in use. After any later failure there is no
     * current file, so the next edit starts a new file.
     */
    private void begin(Version first) throws IOException {
        assert Thread.holdsLock(this) : "requires the monitor";
        ManifestFile before = file;
        if (before != null
                && directory.freeBytes() < ManifestFile.length(ManifestRecord.of(first), 0)) {
            // Fail before closing the current file, which may still have room for smaller edits.
            throw FullDevice.error("a new manifest in " + directory.path());
        }
        file = null;
        if (before != null) {
            before.close();
        }
        List<String> older = new ArrayList<>();
        for (String name : directory.list()) {
            if (ManifestFiles.isUnfinished(name)) {
                directory.delete(name);
            }
            OptionalLong number = ManifestFiles.number(name);
            if (number.isPresent()) {
                older.add(name);
            }
        }
        lastFile++;
        boolean wasUndecided = isUndecided;
        isUndecided = true;
        ManifestFile begun;
        try {
            begun = ManifestFile.create(directory, storeId, lastFile, hashSeed, first, roomBytes);
        } catch (Throwable failure) {
            String name =
                    // The new file can take effect only if it was renamed to its final name.
                    ManifestFiles.name(lastFile);
            Cleanup.after(
                    failure, () -> isUndecided = wasUndecided || directory.list().contains(name));
            throw failure;
        }
        try {
            for (String name : older) {
                directory.discard(name);
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, begun::close);
            throw failure;
        }
        isUndecided = false;
        file = begun;
        fileBytes = begun.capacity();
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the manifest is closed");
        }
    }

    /** Closes the file. Closing twice does nothing. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        ManifestFile present = file;
        file = null;
        if (present != null) {
            present.close();
        }
    }
}
