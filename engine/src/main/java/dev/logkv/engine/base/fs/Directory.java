package dev.logkv.engine.base.fs;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A flat directory of files. Creations, renames and deletions are durable after the next {@link
 * #sync}; before that they may become durable in any order. File contents are synced separately,
 * with {@link StoreFile#fsync}.
 *
 * <p>Thread-safe, but for engine threads only: an interrupt would close the channel that the thread
 * is using.
 */
public interface Directory extends AutoCloseable {

    /** Returns the directory's path, for messages. */
    Path path();

    /**
     * Returns a new arena for mappings, which any thread may use and close. Closing a shared arena
     * briefly stops every JVM thread, which a single-threaded simulation avoids by overriding this.
     */
    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    default Arena newArena() {
        return Arena.ofShared();
    }

    /**
     * Returns the names of the files, sorted, without {@link SystemFiles}. It includes any other
     * kind of entry that has the name of a store's file; {@link #open} refuses such an entry.
     */
    List<String> list() throws IOException;

    /** Returns the total size of the {@linkplain #list listed} files. */
    default long bytes() throws IOException {
        long bytes = 0;
        for (String name : list()) {
            try (StoreFile file = openIfPresent(name)) {
                bytes += file == null ? 0 : file.size();
            }
        }
        return bytes;
    }

    /** Returns whether the directory has nothing but lock files and {@link SystemFiles}. */
    default boolean isEmpty() throws IOException {
        return list().isEmpty();
    }

    /**
     * Creates an empty file that only its owner can read and write.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    StoreFile create(String name) throws IOException;

    /**
     * Opens a file for reading and writing.
     *
     * @throws NoSuchFileException if the file does not exist
     */
    StoreFile open(String name) throws IOException;

    /**
     * Opens a file for write calls from any thread.
     *
     * @param isSynced whether each write is durable when it returns
     * @return null if that is not supported
     */
    default @Nullable UninterruptibleOutput openOutput(String name, boolean isSynced)
            throws IOException {
        return null;
    }

    /** Opens a file like {@link #open}, or returns null if it does not exist. */
    default @Nullable StoreFile openIfPresent(String name) throws IOException {
        try {
            return open(name);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Renames a file atomically, replacing any file with the new name. Open files stay open. On
     * Windows, this and the other methods wait up to ten seconds for a program whose handle forbids
     * the call.
     */
    void rename(String from, String to) throws IOException;

    /** Deletes a file. Open files and mappings of it stay usable. */
    void delete(String name) throws IOException;

    /**
     * Deletes an obsolete file without waiting for other programs. If one forbids the deletion, the
     * file stays, as after a crash, and later calls retry until {@link #close}. The caller must not
     * use the name again.
     *
     * @return false if the deletion was deferred
     */
    default boolean discard(String name) throws IOException {
        delete(name);
        return true;
    }

    /**
     * Retries the deletions that {@link #discard} has deferred, and returns the bytes that stay.
     */
    default long retryDiscards() {
        return 0;
    }

    /** Deletes a file if it exists. */
    default void deleteIfPresent(String name) throws IOException {
        if (list().contains(name)) {
            delete(name);
        }
    }

    /** Creates or replaces a file atomically and durably, by way of a temporary name. */
    default void replace(String name, String unfinished, byte[] content) throws IOException {
        try {
            try (StoreFile file = create(unfinished)) {
                file.write(0, MemorySegment.ofArray(content));
                file.fsync();
            }
            rename(unfinished, name);
        } catch (Throwable failure) {
            Cleanup.after(failure, () -> deleteIfPresent(unfinished));
            throw failure;
        }
        sync();
    }

    /**
     * Creates a hard link to a file, under the same name, in another directory. The file must not
     * be modified afterwards.
     *
     * @return false if the target is on another file system, or if link counts are unavailable,
     *     because {@link #links} could not detect the link later. Links into a subdirectory are
     *     allowed even without link counts
     */
    default boolean link(String name, Directory target) throws IOException {
        return false;
    }

    /**
     * Returns a file's hard link count, or 1 if the file system does not report it, as on Windows.
     * A file with several links is shared with a copy of the store and must not be written to.
     *
     * @throws NoSuchFileException if the file does not exist
     */
    int links(String name) throws IOException;

    /**
     * Returns a stamp that distinguishes a file from a later file with the same name, or null if
     * the file does not exist.
     */
    @Nullable FileStamp stamp(String name) throws IOException;

    /** Makes every creation, rename and deletion before this call durable. */
    void sync() throws IOException;

    /**
     * Returns the disk space available to this process in bytes, or {@link Long#MAX_VALUE} if the
     * file system has no size, such as an unlimited in-memory one. This and {@link #deviceBytes}
     * use no channel, so they may be called on any thread.
     */
    long freeBytes() throws IOException;

    /** Returns the size of the file system in bytes, or {@link Long#MAX_VALUE} if it has none. */
    long deviceBytes() throws IOException;

    /**
     * Reads just the given range of a mapped file into the page cache, unless it is resident. A
     * page fault would also trigger readahead, up to megabytes depending on the disk's settings,
     * and evict as much when memory is short.
     *
     * <p>This is a hint. Unlike most other methods it may be called on any thread, because an
     * interrupt closes nothing that it uses. I/O errors are ignored, since the following access
     * fails in the same way.
     *
     * @param mapping the mapping of the whole file
     * @return whether any page is known not to have been resident; its content may have changed on
     *     disk
     * @throws IllegalStateException if the mapping was closed
     */
    boolean load(String name, MemorySegment mapping, long offset, long bytes);

    /**
     * Returns false if a range of a mapped file is known not to be in the page cache. Any thread
     * may call this.
     *
     * @param mapping the mapping of the whole file
     */
    boolean isResident(String name, MemorySegment mapping, long offset, long bytes);

    /**
     * Opens a file for positional reads. Any thread may call this.
     *
     * @param isDirect whether to bypass the page cache, if that is possible
     */
    PositionalReader openReader(String name, boolean isDirect) throws IOException;

    /**
     * Returns the memory available to this process and its page cache, in bytes: the machine's
     * memory or the container's limit.
     */
    long memoryBytes();

    /**
     * Takes the directory's exclusive lock and holds it until {@link #close}. This is an OS lock on
     * the file {@value #LOCK_FILE}, which also names the holder. The recorded holder is checked
     * too, because POSIX drops a process's lock when it closes any channel on the file.
     *
     * <p>If a process on another machine has left the directory locked, this may wait ten seconds
     * for a sign of life from it; see {@link #takeover}.
     *
     * <p>If the lock is lost anyway, every later modification and fsync fails with a message that
     * names the new holder.
     *
     * @throws LogKVException.Locked if the directory is already locked; the message names the
     *     holder
     */
    void lock() throws IOException;

    /**
     * Describes a previous lock holder that never released the lock and may be on another machine.
     *
     * @param holder describes the process
     * @param isShared whether that machine may still have the directory mounted. The process can no
     *     longer sync, create, rename or delete files, but it can write to files that it has mapped
     */
    record Takeover(String holder, boolean isShared) {}

    /**
     * Returns the previous holder if {@link #lock} has taken over an unreleased lock, otherwise
     * null.
     */
    default @Nullable Takeover takeover() {
        return null;
    }

    /**
     * Takes a shared lock, held until {@link #close}, that stops the writer from recycling files.
     * Files may still be appended to, renamed and deleted. Without this lock a file's content may
     * change while it is read. It is meant for a process that does not hold the {@link #lock}.
     * Calling it again restores a lost lock.
     *
     * @throws LogKVException.Locked if the writer excludes readers for many seconds
     */
    void share() throws IOException;

    /**
     * Briefly blocks {@link #share} while a file is recycled. The caller must hold the {@link
     * #lock}.
     *
     * @return a handle that ends the exclusion, or null if there are or may be readers
     */
    @Nullable Exclusion exclude() throws IOException;

    /**
     * Takes a named advisory lock without waiting. It works between processes, class loaders and
     * callers in one JVM, is not reentrant, and is independent of {@link #close}.
     *
     * <p>A shared lock needs only read permission; where the lock file is missing and cannot be
     * created, it is granted without effect. On POSIX systems other processes stop seeing the lock
     * if the holding process copies the lock file, or if the file is deleted.
     *
     * @param name any text; no file is created for it
     * @return null if a conflicting lock is held
     */
    @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) throws IOException;

    /**
     * Returns whether any process holds the {@link #lock} now. The check never makes a concurrent
     * attempt to lock fail. It cannot detect a writer in another container or on another machine
     * that has neither the named lock nor the lease described in docs/format/lock.md. A crashed
     * writer that had a lease is still reported for a minute.
     */
    boolean hasWriter() throws IOException;

    /** A short period during which no reader holds the shared lock. */
    @FunctionalInterface
    interface Exclusion extends AutoCloseable {
        @Override
        void close() throws IOException;
    }

    /** Releases the directory's lock, if it was taken. Files stay open. Idempotent. */
    @Override
    void close() throws IOException;

    /** Name of the lock file, which {@link #list} leaves out. */
    String LOCK_FILE = "LOCK";
}
