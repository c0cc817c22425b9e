package dev.logkv.engine.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The durable history of versions. A manifest file begins with a whole version, and edits follow.
 * When the file is full, the next one begins. Engine threads only; safe for several threads.
 *
 * <p>Only the file with the greatest number counts. It gets its name when its bytes are durable, so
 * it is always complete. It replaces everything in the files before it, and those are deleted once
 * its name is durable, too.
 *
 * <p>This makes one rule enough for every fault: after a failure, nothing is ever written to the
 * present file again, because nobody knows which of its bytes are on the device. The next edit
 * begins a new file, and that decides which of the earlier edits count. The next edit also begins a
 * new file if a copy of the store shares the present one through a hard link.
 *
 * <p>A recovered manifest begins in that state. Its name may not be durable. Its last bytes may
 * have been read from memory only, after another process failed to sync them; a power loss would
 * remove them. So do not delete anything that the recovered version needs before {@link #install}
 * or {@link #roll} has succeeded once.
 */
public final class Manifest implements AutoCloseable {

    /**
     * Room for some hundred edits of a store with a few tables. Idle stores have it, too, so it is
     * small; a new file takes some milliseconds.
     */
    private static final long ROOM_BYTES = 64 << 10;

    /** Nearly every edit takes less. */
    private static final long EDIT_BYTES = 16 << 10;

    private final Directory directory;
    private final UUID storeId;
    private final long hashSeed;
    private final long roomBytes;
    private final AtomicLong nextNumber;

    private volatile Version version;

    // Guarded by this.

    /** The number of the last file that was found or begun. */
    private long lastFile;

    /** The file for the next edit, or null if that edit begins a new file. */
    private @Nullable ManifestFile file;

    /** Whether a crash may bring back an edit that has failed. */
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
     * Creates the manifest of a new store, durable when this returns.
     *
     * @throws IllegalStateException if the directory has one
     */
    public static Manifest create(Directory directory, UUID storeId, long hashSeed)
            throws IOException {
        return create(directory, storeId, hashSeed, Version.EMPTY, ROOM_BYTES);
    }

    /**
     * Creates a manifest that begins with a version. The tables of the version must be durable.
     *
     * @throws IllegalStateException if the directory has one
     */
    public static Manifest create(Directory directory, UUID storeId, long hashSeed, Version version)
            throws IOException {
        return create(directory, storeId, hashSeed, version, ROOM_BYTES);
    }

    /** As above; its files have room for at least so many bytes of edits. */
    static Manifest create(
            Directory directory, UUID storeId, long hashSeed, Version version, long roomBytes)
            throws IOException {
        long newest = StoredManifest.newestNumber(directory);
        if (newest > 0) {
            throw new IllegalStateException(
                    directory.path() + " has a manifest: " + ManifestFiles.name(newest));
        }
        Manifest manifest = new Manifest(directory, storeId, hashSeed, roomBytes, version, newest);
        manifest.roll();
        return manifest;
    }

    /**
     * Reads the newest manifest of a directory, or returns null if it has none. Changes nothing on
     * disk until the first {@link #install} or {@link #roll}.
     *
     * @throws LogKVException.Corruption if it is damaged. An older manifest cannot replace it,
     *     because it may list tables that were deleted
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public static @Nullable Manifest recover(Directory directory) throws IOException {
        return recover(directory, ROOM_BYTES);
    }

    static @Nullable Manifest recover(Directory directory, long roomBytes) throws IOException {
        StoredManifest stored = StoredManifest.newest(directory);
        return stored == null ? null : new Manifest(directory, stored, roomBytes);
    }

    /** Returns a manifest that another process writes, for reading only. */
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
    }

    /**
     * Takes over what another process has written since. For reading only.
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

    /** Returns the seed of the hash of keys in all tables. */
    public long hashSeed() {
        return hashSeed;
    }

    /** Returns the present version. It is durable, except after a recovery: see above. */
    public Version version() {
        return version;
    }

    /**
     * Makes durable what was recovered, where there is no space for a new file. Whoever wrote the
     * last edit may have died before it was, or the device may have refused it. So all is written
     * again, in its place.
     */
    public synchronized void keep() throws IOException {
        try (StoreFile newest =
                directory.open(ManifestFiles.name(StoredManifest.newestNumber(directory)))) {
            newest.write(0, MemorySegment.ofArray(ManifestFile.read(newest)));
            newest.force();
        }
        directory.sync();
    }

    /**
     * Returns whether there is one file. Until the one before is deleted, the name of the newest
     * may not be durable.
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

    /** Makes all later numbers greater than one that was found in use. */
    public void skipTo(long number) {
        nextNumber.accumulateAndGet(number + 1, Math::max);
    }

    /**
     * Makes an edit durable and returns the version that it leads to.
     *
     * @throws IllegalStateException if the edit does not fit; nothing was written
     * @throws IOException if the device fails. The edit may or may not be there after a crash. The
     *     next call that succeeds decides that with a new file; delete nothing before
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
        version = next; // nothing may fail here: the caller would delete the edit's files
        return next;
    }

    /**
     * Begins a new file with the present version, and deletes the older files.
     *
     * @throws IOException as for {@link #install}
     */
    public synchronized void roll() throws IOException {
        checkOpen();
        begin(version);
    }

    /**
     * Begins a new file like {@link #roll}, for a store without any other file that counts. It says
     * that the log is to be begun: whoever does that may die before there is a file of it.
     */
    public synchronized void rollToBegin() throws IOException {
        checkOpen();
        Version next = version.withLogToBegin();
        begin(next);
        version = next;
    }

    /**
     * Begins a new file like {@link #roll}, which says that the log was begun: when its files are
     * missing later, they are lost.
     */
    public synchronized void rollBegun() throws IOException {
        checkOpen();
        directory.sync(); // or the name of the first segment could be lost alone
        Version begun = version.withBegunLog();
        begin(begun);
        version = begun;
        nextNumber.accumulateAndGet(begun.nextNumber(), Math::max);
    }

    /**
     * Returns whether a crash may bring back an edit that has failed, until a new file has begun.
     */
    public synchronized boolean isUndecided() {
        return isUndecided;
    }

    /** Returns how many bytes a new file would take now. */
    public long rollBytes() {
        return ManifestFile.capacity(ManifestRecord.of(version), roomBytes);
    }

    /** Returns how many bytes the next edit takes on the device: 0 if it needs no new file. */
    public synchronized long editBytes() {
        return file != null && file.hasRoom(EDIT_BYTES) ? 0 : rollBytes();
    }

    /** Returns whether a copy of the store shares the present file, which must not change then. */
    private boolean isLinked() throws IOException {
        return directory.links(ManifestFiles.name(lastFile)) > 1;
    }

    private void append(ManifestFile present, byte[] record) throws IOException {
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
     * Begins a file with a version, and deletes the older files. If any of this fails, there is no
     * present file.
     */
    private void begin(Version first) throws IOException {
        ManifestFile before = file;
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
            String name = ManifestFiles.name(lastFile); // without it, the file never counts
            Cleanup.after(
                    failure, () -> isUndecided = wasUndecided || directory.list().contains(name));
            throw failure;
        }
        try {
            for (String name : older) {
                directory.delete(name);
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, begun::close);
            throw failure;
        }
        isUndecided = false;
        file = begun;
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
