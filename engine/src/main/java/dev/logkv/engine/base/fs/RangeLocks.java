package dev.logkv.engine.base.fs;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import dev.logkv.engine.base.fs.NamedLock.Mode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shared and exclusive locks on byte ranges of a directory's empty file {@value #NAME}. The ranges
 * are in docs/format/lock.md. Thread-safe, and not affected by interrupts.
 *
 * <p>A JVM refuses overlapping locks even if both are shared, and copies of this class in different
 * class loaders have no common state. So a copy locks just one free byte of a range for a shared
 * lock, and the whole range for an exclusive lock.
 *
 * <p>POSIX drops all of a process's locks on a file when it closes any channel on it. So a copy
 * that holds locks also locks a byte of the range {@link #IN_USE}, and channels are closed only
 * when no copy has a lock in that range.
 */
final class RangeLocks {

    /** Name of the file, which {@link Directory#list} leaves out. */
    static final String NAME = "READERS";

    /** Readers share this range; the writer takes it to recycle a file. Never renumber. */
    static final long READERS = 0;

    /** One monitor for all class loaders, because string literals are interned. Never change. */
    static final Object JVM_MONITOR = "dev.logkv: file locks";

    private static final long IN_USE = 1;
    private static final long FIRST_NAMED = 2;

    /**
     * The length of each lock range. A class loader locks at most three bytes of a shared range.
     * Never change.
     */
    private static final int RANGE_BYTES = 256;

    /**
     * The open lock files, by inode, or by path if there are no inodes. All state is guarded by
     * {@link #JVM_MONITOR}.
     */
    private static final Map<Object, RangeLocks> OPEN = new HashMap<>();

    private static final class Grant {
        /** The OS lock. Null only while it is being taken. */
        @Nullable FileLock lock;

        final Set<Object> holders = new HashSet<>();

        /** A second byte of a shared range, see {@link #renew}. */
        @Nullable FileLock renewal;
    }

    private final Object key;
    private final FileChannel readable;
    private final Map<Long, Grant> grants = new HashMap<>();
    private @Nullable FileChannel writable;
    private @Nullable FileLock inUse;

    private RangeLocks(Object key, FileChannel readable, boolean isWritable) {
        this.key = key;
        this.readable = readable;
        this.writable = isWritable ? readable : null;
    }

    /**
     * Returns the range of a named lock, from a 64-bit FNV-1a hash. It depends on the directory
     * because a copy made of hard links shares the file.
     */
    static long rangeOf(String name, @Nullable Inode directory) {
        String qualified = name + "/" + (directory == null ? 0 : directory.number());
        long hash = 0xcbf29ce484222325L;
        for (byte b : qualified.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
        }
        return FIRST_NAMED + (hash >>> 11);
    }

    /** See {@link Directory#tryLock}. */
    static @Nullable NamedLock tryLock(Path directory, long range, Mode mode) throws IOException {
        Path path = directory.resolve(NAME);
        synchronized (JVM_MONITOR) {
            RangeLocks file;
            try {
                file = open(path, mode);
            } catch (FileSystemException e) {
                if (mode == Mode.SHARED && Files.notExists(path, NOFOLLOW_LINKS)) {
                    return () -> {}; // a read-only medium
                }
                throw e;
            }
            NamedLock taken = null;
            try {
                taken = file.grant(path, range, mode);
                return taken;
            } catch (IOException e) {
                throw FileFailure.ofLock(path, e);
            } finally {
                if (taken == null) {
                    closeUnused();
                }
            }
        }
    }

    private static RangeLocks open(Path path, Mode mode) throws IOException {
        RangeLocks file = OPEN.get(keyOf(path));
        if (file != null) {
            return file;
        }
        boolean isWritable = mode == Mode.EXCLUSIVE || Files.notExists(path, NOFOLLOW_LINKS);
        FileChannel channel =
                isWritable ? openWritable(path) : FileChannel.open(path, READ, NOFOLLOW_LINKS);
        try {
            Inode owner = isWritable ? Inode.of(path.resolveSibling("")) : null;
            if (owner != null) {
                owner.own(path);
            }
            file = new RangeLocks(keyOf(path), channel, isWritable);
        } catch (Throwable failure) {
            Cleanup.after(failure, channel::close);
            throw failure;
        }
        OPEN.put(file.key, file);
        return file;
    }

    private static Object keyOf(Path path) throws IOException {
        Inode inode = Inode.ifThere(path);
        return inode == null ? path : inode.key();
    }

    private static FileChannel openWritable(Path path) throws IOException {
        return FileChannel.open(
                path,
                Set.of(READ, WRITE, CREATE, NOFOLLOW_LINKS),
                DiskFileSystem.ownerOnly(path, "rw-------"));
    }

    /**
     * Locks a range, or returns null if a conflicting lock is held. All objects are allocated
     * before a new OS lock is taken, so that an {@link OutOfMemoryError} cannot leak the lock.
     */
    private @Nullable NamedLock grant(Path path, Long range, Mode mode) throws IOException {
        if (inUse == null) {
            inUse = lockOneByte(IN_USE);
        }
        Object holder = new Object();
        NamedLock taken = () -> release(range, holder);
        Grant grant = grants.get(range);
        if (grant != null) {
            if (mode == Mode.EXCLUSIVE
                    || !requireNonNull(grant.lock).isShared()
                    || !renew(grant, range)) {
                return null;
            }
            grant.holders.add(holder);
            return taken;
        }
        grant = new Grant();
        grant.holders.add(holder);
        try {
            grants.put(range, grant);
            grant.lock = mode == Mode.SHARED ? lockOneByte(range) : lockAll(path, range);
            return grant.lock == null ? null : taken;
        } finally {
            if (grant.lock == null) {
                grants.remove(range);
            }
        }
    }

    /**
     * Renews a shared lock by locking another byte of its range, and returns whether that
     * succeeded. POSIX may have silently dropped the original lock. Releasing and relocking the
     * original byte would leave a window without a lock.
     */
    private boolean renew(Grant grant, long range) throws IOException {
        try (FileLock ignored = grant.renewal) {
            grant.renewal = lockOneByte(range);
        }
        return grant.renewal != null;
    }

    private @Nullable FileLock lockOneByte(long range) throws IOException {
        for (int i = 0; i < RANGE_BYTES; i++) {
            try {
                return readable.tryLock(range * RANGE_BYTES + i, 1, true);
            } catch (OverlappingFileLockException e) {
                // Another class loader has this byte.
            }
        }
        return null;
    }

    private @Nullable FileLock lockAll(Path path, long range) throws IOException {
        if (writable == null) {
            writable = openWritable(path);
        }
        try {
            return writable.tryLock(range * RANGE_BYTES, RANGE_BYTES, false);
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }

    private void release(Long range, Object holder) throws IOException {
        synchronized (JVM_MONITOR) {
            Grant grant = grants.get(range);
            if (grant != null && grant.holders.remove(holder) && grant.holders.isEmpty()) {
                grants.remove(range);
                try (FileLock ignored = grant.renewal) {
                    requireNonNull(grant.lock).release();
                } finally {
                    closeUnused();
                }
            }
        }
    }

    /**
     * Closes all lock files in which no class loader holds a lock, including files that an earlier
     * call had to leave open.
     */
    private static void closeUnused() throws IOException {
        for (RangeLocks file : List.copyOf(OPEN.values())) {
            if (file.grants.isEmpty() && !file.isUsedByAnotherLoader()) {
                OPEN.remove(file.key);
                try (FileChannel ignored = file.writable) {
                    file.readable.close();
                }
            }
        }
    }

    private boolean isUsedByAnotherLoader() {
        try {
            if (inUse != null) {
                inUse.release();
                inUse = null;
            }
            try (FileLock ignored = readable.tryLock(IN_USE * RANGE_BYTES, RANGE_BYTES, true)) {
                return false;
            }
        } catch (OverlappingFileLockException e) {
            return true;
        } catch (IOException e) {
            return false; // locks do not work on this file, so closing it drops none
        }
    }
}
