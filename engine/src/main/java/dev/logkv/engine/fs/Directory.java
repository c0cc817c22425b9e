package dev.logkv.engine.fs;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One flat directory of files. What is created, renamed or deleted in it is durable after the next
 * {@link #sync}, and may be durable in any order before it; the bytes of a file are another matter,
 * see {@link StoreFile#force}.
 *
 * <p>Safe for use by several threads. Engine threads only: an interrupted thread would close the
 * channel that it is using.
 */
public interface Directory extends AutoCloseable {

    /** Where it is; for messages. */
    Path path();

    /**
     * Returns a new arena to map files into, for any thread to use and to close. The JVM has every
     * thread stop for a moment when one is closed; a simulation with one thread needs none of that.
     */
    default Arena newArena() {
        return Arena.ofShared();
    }

    /** Returns the names of the regular files, sorted. */
    List<String> list() throws IOException;

    /** Returns whether there is nothing at all but a lock file, not even another directory. */
    default boolean isEmpty() throws IOException {
        return list().isEmpty();
    }

    /**
     * Creates an empty file, readable and writable by its owner only.
     *
     * @throws java.nio.file.FileAlreadyExistsException if there is one of that name
     */
    StoreFile create(String name) throws IOException;

    /**
     * Opens a file for reading and writing.
     *
     * @throws NoSuchFileException if there is none of that name
     */
    StoreFile open(String name) throws IOException;

    /**
     * Opens a file for writes that are durable when they return.
     *
     * @return null where there is no such thing
     */
    default @Nullable SyncedOutput openSynced(String name) throws IOException {
        return null;
    }

    /** Opens a file as above, or returns null if there is none of that name. */
    default @Nullable StoreFile openIfPresent(String name) throws IOException {
        try {
            return open(name);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Renames a file atomically, in place of one that has the new name. Open files stay open. On
     * Windows it fails if the replaced file stays open for seconds.
     */
    void rename(String from, String to) throws IOException;

    /** Deletes a file. Open files and mappings of it stay usable. */
    void delete(String name) throws IOException;

    /** Deletes a file as above, if there is one of that name. */
    default void deleteIfPresent(String name) throws IOException {
        if (list().contains(name)) {
            delete(name);
        }
    }

    /**
     * Gives a file of this directory the same name in another one, too. It is not to be changed any
     * more then, by nobody.
     *
     * @return false if that is not possible: the other directory is on another device, or nobody
     *     could find out later that the file has two names. The latter is no obstacle for a
     *     subdirectory
     */
    default boolean link(String name, Directory target) throws IOException {
        return false;
    }

    /**
     * Returns how many names a file has, in all directories. A file with more than one belongs to a
     * copy of the store too, and must not be written to. 1 where the file system does not tell, as
     * on Windows.
     *
     * @throws NoSuchFileException if there is none of that name
     */
    int links(String name) throws IOException;

    /** Returns the stamp of a file, or null if there is none of that name. */
    @Nullable FileStamp stamp(String name) throws IOException;

    /** Makes every creation, rename and deletion before this call durable. */
    void sync() throws IOException;

    /**
     * Returns how many bytes this process may still allocate on the device; {@link Long#MAX_VALUE}
     * if the device has no size, as one in memory that was made without a limit.
     */
    long freeBytes() throws IOException;

    /** Returns how large the device is, in bytes; {@link Long#MAX_VALUE} if it has no size. */
    long deviceBytes() throws IOException;

    /**
     * Brings a part of a mapped file into memory, if it is not there, and no more than that. A
     * fault in the mapping would read what lies around too, up to megabytes by the settings of the
     * device, and throw out as much when memory is short.
     *
     * <p>A hint, and the one call here for any thread: an interrupt does not close what it uses.
     * Where it fails nothing is said, because the access that follows meets the same fault.
     *
     * @param mapping of the whole file
     * @return whether any of it is known not to have been there: it may have changed on the device
     * @throws IllegalStateException if the mapping was closed
     */
    boolean load(String name, MemorySegment mapping, long offset, long bytes);

    /**
     * Returns how much memory there is for this process and for the pages of its files, in bytes:
     * that of the machine, or what a container allows.
     */
    long memoryBytes();

    /**
     * Takes the exclusive lock of this directory, held until {@link #close}. The lock is the
     * operating system's, on a file {@value #LOCK_FILE} that names its holder. That name counts
     * too, because POSIX drops a process's lock when it closes any channel on the file.
     *
     * <p>If the lock is lost in spite of that, every later change and every force of a file fails,
     * with who has the directory.
     *
     * @throws LogKVException.Locked if somebody holds it, with who that is
     */
    void lock() throws IOException;

    /**
     * Has whoever writes to this directory leave the content of files alone until {@link #close},
     * so that they can be read meanwhile. They may still be appended to, renamed and deleted.
     * Without it, what is read may turn into something else. For a process that has not locked it.
     * Calling it again restores a lock that was lost.
     *
     * @throws LogKVException.Locked if the writer keeps readers out for many seconds
     */
    void share() throws IOException;

    /**
     * Keeps readers out who would {@link #share}, for a moment in which a file gets another
     * content. For whoever has locked the directory.
     *
     * @return ends it; or null if there are readers, or may be
     */
    @Nullable Exclusion exclude() throws IOException;

    /**
     * Takes a named advisory lock without waiting. It works between processes, class loaders and
     * callers in one JVM, is not reentrant, and is independent of {@link #close}.
     *
     * <p>A shared lock needs only read permission; where the lock file is missing and cannot be
     * created, it is granted without effect. On POSIX systems other processes stop seeing the lock
     * if its process copies the lock file, or if that is deleted.
     *
     * @param name any text; no file is created for it
     * @return null if a conflicting lock is held
     */
    @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) throws IOException;

    /**
     * Returns whether any process holds the {@link #lock} now. Never makes a starting writer fail.
     * Misses a writer in another container or on another machine that does not hold the named lock
     * described in docs/format/lock.md.
     */
    boolean hasWriter() throws IOException;

    /** A moment in which nobody else reads. */
    @FunctionalInterface
    interface Exclusion extends AutoCloseable {
        @Override
        void close() throws IOException;
    }

    /** Lets go of the lock, if it was taken. Files stay open. Closing twice does nothing. */
    @Override
    void close() throws IOException;

    /** Name of the lock file, which {@link #list} leaves out. */
    String LOCK_FILE = "LOCK";
}
