package dev.logkv.engine.base.fs;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory.Takeover;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The exclusive lock that allows only one writer per store directory. It combines four mechanisms,
 * because none is sufficient alone:
 *
 * <ol>
 *   <li>An OS lock on the lock file, which ends with the process. POSIX also drops it when the
 *       process closes <em>any</em> channel on that file, as happens when a program copies its own
 *       store's directory.
 *   <li>The holder's identity, written into the file. A process that gets the OS lock is still
 *       rejected while the named process runs. If it gets in anyway (from another machine or
 *       container, or after the file was deleted), {@link #check} tells the old holder that its
 *       identity was overwritten or the file is gone.
 *   <li>An in-process registry, because the first two mechanisms cannot distinguish users within
 *       one JVM.
 *   <li>A {@link Lease} on a file system that other machines may mount, because they need not share
 *       OS locks, and may read the holder's identity from a cache.
 * </ol>
 *
 * <p>A copy made of hard links shares the lock file with the original. Only one directory may use
 * that file. Each of the others creates a new one under a temporary name, locks it, and renames it
 * while it is locked. After locking a file, a process therefore rechecks that the name still refers
 * to it.
 */
final class DirectoryLock {

    /** The temporary name of a new lock file. Only the process that has locked it may rename it. */
    static final String UNFINISHED = Directory.LOCK_FILE + ".new";

    /**
     * The maximum number of attempts to take the lock. The retries wait for a process that is only
     * replacing the lock file, or has not written its identity yet, which takes under a second even
     * on a busy machine. Any other holder is named in the file, and causes a failure without
     * retries.
     */
    private static final int ATTEMPTS = 200;

    private static final long POLL_NANOS = 5_000_000;

    /**
     * How long writes may skip the lock check after a successful one. This adds little risk: a new
     * holder must open the store's files before a stray write can harm it, and a thread can be
     * paused for longer than this between a check and its write anyway.
     */
    private static final long LATELY_NANOS = 100_000;

    /**
     * The directories that this process has locked, by inode, or by real path where there are no
     * inodes. Paths are unreliable: a bind mount gives a directory a second real path, and a moved
     * directory's path can be reused. If one directory has two keys, the JVM's own table of file
     * locks refuses the second writer.
     */
    private static final Map<Object, DirectoryLock> HELD = new HashMap<>();

    private final Path directory;
    private final @Nullable Inode inode;
    private final Object key;
    private final LockFile file;
    private final Lease lease;
    private final @Nullable Takeover takeover;

    /** The expected content of the lock file while this process holds it. */
    private final String line;

    /** The time of the last successful check; set to an expired time if a later check failed. */
    private volatile long heldNanos;

    /** Identifies the lock file on a file system without inodes; otherwise null. */
    private final @Nullable FileStamp stamp;

    private DirectoryLock(Place place, LockFile file, String line, @Nullable Takeover takeover)
            throws IOException {
        this.lease = place.lease;
        this.takeover = takeover;
        this.stamp = place.inode == null ? FileStamp.of(place.lockFile()) : null;
        this.directory = place.real;
        this.inode = place.inode;
        this.key = place.key();
        this.file = file;
        this.line = line;
        this.heldNanos = System.nanoTime();
    }

    /** The directory to lock, and the lease to claim for it. */
    private record Place(Path given, Path real, @Nullable Inode inode, Lease lease) {

        Object key() {
            return keyOf(real, inode);
        }

        /**
         * Returns the previous holder if it never released the lock and may be on another machine,
         * otherwise null.
         *
         * @param named the holder that was recorded in the lock file, or null
         */
        @Nullable Takeover takeover(@Nullable Holder named) {
            String lessee = lease.predecessor();
            if (lessee != null) {
                return new Takeover(lessee, true);
            }
            if (named == null || inode == null || named.isOnThisMount(inode)) {
                return null;
            }
            // The previous holder left no lease. It either ran an earlier LogKV release, or ran on
            // the machine to which the disk is local.
            boolean isCopyOrReboot =
                    named.isElsewhereOnDevice(inode)
                            || named.host().equals(Holder.current(null).host());
            return lease.isShared() || !isCopyOrReboot
                    ? new Takeover(named.words(), lease.isShared())
                    : null;
        }

        Path lockFile() {
            return real.resolve(Directory.LOCK_FILE);
        }

        LogKVException.Locked refusal(@Nullable Holder holder) {
            return new LogKVException.Locked(
                    given, "by " + (holder == null ? "another process" : holder.words()));
        }
    }

    /**
     * @throws LogKVException.Locked if the directory is already locked; names the holder
     */
    static DirectoryLock acquire(Path directory, Mounts mounts) throws IOException {
        Path real = RealPaths.of(directory);
        Inode inode = Inode.of(real);
        Lease lease = Lease.await(directory, real, inode, mounts);
        try {
            return acquire(new Place(directory, real, inode, lease));
        } catch (Throwable failure) {
            Cleanup.after(failure, lease::close);
            throw failure;
        }
    }

    private static Object keyOf(Path real, @Nullable Inode inode) {
        return inode == null ? real : inode.name();
    }

    private static DirectoryLock acquire(Place place) throws IOException {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            synchronized (HELD) {
                DirectoryLock taken = attempt(place, attempt == ATTEMPTS);
                if (taken != null) {
                    HELD.put(taken.key, taken);
                    return taken;
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw place.refusal(null); // the holder was paused while locking, or contention is high
    }

    /** Tries once to take the lock. Returns null if a retry may succeed. */
    private static @Nullable DirectoryLock attempt(Place place, boolean last) throws IOException {
        if (HELD.containsKey(place.key())) {
            throw new LogKVException.Locked(place.given, "by this process");
        }
        Inode present = Inode.ifThere(place.lockFile());
        boolean isMissing = present == null && place.inode != null;
        if (isMissing || isHeld(present)) {
            return makeOwn(place, present);
        }
        LockFile file = LockFile.open(place.lockFile());
        DirectoryLock taken = null;
        try {
            taken = attempt(place, file, last);
            return taken;
        } finally {
            if (taken == null || taken.file != file) {
                file.close();
            }
        }
    }

    private static @Nullable DirectoryLock attempt(Place place, LockFile file, boolean last)
            throws IOException {
        LockFile.Taken taken = file.tryLock();
        Inode present = Inode.ifThere(place.lockFile());
        if (!file.isAt(place.lockFile())) {
            return null;
        }
        boolean isLinked = present != null && present.links() > 1;
        Holder holder = Holder.parse(readable(file));
        if (taken == LockFile.Taken.NOW) {
            // Refuse if the recorded holder still runs, since it may have lost its OS lock. Windows
            // (no inode) never drops a running process's lock, so there the lock file must be a
            // copy.
            if (holder != null
                    && place.inode != null
                    && !holder.isElsewhere(place.inode)
                    && holder.isAnotherThatRuns(ProcessTable.SYSTEM, present)) {
                throw place.refusal(holder);
            }
            return isLinked
                    ? makeOwn(place, present)
                    : named(place, file, place.lockFile(), holder);
        }
        if (isLinked && holder != null && holder.isElsewhereOnDevice(place.inode)) {
            return makeOwn(place, present);
        }
        if (taken == LockFile.Taken.BY_THIS_PROCESS) {
            throw new LogKVException.Locked(place.given, "by this process");
        }
        if (last || (holder != null && !isLinked)) {
            throw place.refusal(holder);
        }
        return null;
    }

    /** Creates a private lock file for this directory, replacing any existing one. */
    private static @Nullable DirectoryLock makeOwn(Place place, @Nullable Inode replaced)
            throws IOException {
        Path unfinished = place.real.resolve(UNFINISHED);
        LockFile made = LockFile.open(unfinished);
        DirectoryLock lock = null;
        try {
            if (made.tryLock() != LockFile.Taken.NOW || !made.isAt(unfinished)) {
                return null;
            }
            Inode present = Inode.ifThere(place.lockFile());
            if (replaced == null ? present != null : !replaced.isSame(present)) {
                Files.delete(unfinished);
                return null;
            }
            DirectoryLock named = named(place, made, unfinished, null);
            if (named != null) {
                Files.move(unfinished, place.lockFile(), StandardCopyOption.ATOMIC_MOVE);
            }
            lock = named;
            return lock;
        } finally {
            if (lock == null) {
                made.close();
            }
        }
    }

    /**
     * Claims the lease, and writes this process's identity into a file that it has locked.
     *
     * @param before the holder that the file recorded until now, or null
     * @return null if another machine is opening the directory too
     */
    private static @Nullable DirectoryLock named(
            Place place, LockFile file, Path path, @Nullable Holder before) throws IOException {
        if (!place.lease.claim()) {
            return null;
        }
        if (place.inode != null) {
            place.inode.own(path);
        }
        try {
            file.write(Holder.current(place.inode).line());
            if (place.lease.isShared()) {
                file.publish();
            }
        } catch (IOException e) {
            // The disk is full. The lock is still held, but does not name its holder.
        }
        return new DirectoryLock(place, file, file.text(), place.takeover(before));
    }

    /**
     * Returns the file's text, or an empty string, meaning an unknown holder, if it is unreadable.
     */
    private static String readable(LockFile file) {
        try {
            return file.text();
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * Returns a description of the directory's current lock holder, or null if none can be detected
     * without taking the lock.
     */
    static @Nullable String holderOf(Path directory) throws IOException {
        Path real = RealPaths.of(directory);
        Inode inode = Inode.of(real);
        String here = holderOnThisMachine(real, inode);
        return here != null || inode == null ? here : lessee(real, inode);
    }

    /**
     * Describes the process on another machine that has recently renewed a lease, or returns null.
     */
    private static @Nullable String lessee(Path real, Inode inode) throws IOException {
        return LeaseFile.foreign(real, inode).stream()
                .filter(LeaseFile::isRecent)
                .map(LeaseFile::words)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String holderOnThisMachine(Path real, @Nullable Inode inode)
            throws IOException {
        Path lockFile = real.resolve(Directory.LOCK_FILE);
        synchronized (HELD) {
            if (HELD.containsKey(keyOf(real, inode))) {
                return "this process";
            }
            Inode present = Inode.ifThere(lockFile);
            if (present == null || isHeld(present) || LockFile.isKept(present)) {
                return null;
            }
            Holder holder = Holder.parse(Files.readString(lockFile));
            return holder != null
                            && !holder.isElsewhere(inode)
                            && holder.isAnotherThatRuns(ProcessTable.SYSTEM, present)
                    ? holder.words()
                    : null;
        }
    }

    /** Tells this process's lock on a renamed directory, if there is one, the new path. */
    static void movedTo(Path directory) throws IOException {
        Path real = RealPaths.of(directory);
        Object key = keyOf(real, Inode.of(real));
        synchronized (HELD) {
            DirectoryLock held = HELD.get(key);
            if (held != null) {
                held.lease.movedTo(real);
            }
        }
    }

    /** Returns whether a file is the lock file of a directory that this process has locked. */
    static boolean isHeld(@Nullable Inode file) {
        synchronized (HELD) {
            return HELD.values().stream().anyMatch(lock -> lock.file.is(file));
        }
    }

    /**
     * Checks that this process still holds the lock.
     *
     * <p>A check after an fsync is conclusive. A new holder writes its identity before it reads the
     * store, so either it sees the synced bytes or this check sees its identity. A check before a
     * modification keeps this process from corrupting a store that it no longer owns.
     *
     * @throws IOException if the lock was lost; the message names the new holder
     */
    void check() throws IOException {
        long now = System.nanoTime();
        heldNanos = now - LATELY_NANOS;
        if (lease.isLost() && inode != null && inode.isAt(directory)) {
            String lessee = lessee(directory, inode);
            throw lost(lessee == null ? "its lease was deleted" : "it was opened by " + lessee);
        }
        String present = file.text();
        if (!present.equals(line)) {
            throw lost(Holder.parse(present));
        }
        if (!isFileInPlace()) {
            throw lost(successor());
        }
        heldNanos = now;
    }

    /** See {@link Directory#takeover}. */
    @Nullable Takeover takeover() {
        return takeover;
    }

    /** Returns whether {@link #check} may be called on any thread, not only on engine threads. */
    boolean isForAnyThread() {
        return file.isForAnyThread();
    }

    /**
     * Calls {@link #check} unless a check has just succeeded. This saves checks in group commits: a
     * group's one or two writes directly follow the previous group's fsync, so the check after that
     * fsync covers them.
     */
    void checkLately() throws IOException {
        if (System.nanoTime() - heldNanos >= LATELY_NANOS) {
            check();
        }
    }

    /** Returns whether the lock file is still in place; true if it moved with its directory. */
    private boolean isFileInPlace() throws IOException {
        try {
            if (inode == null) {
                FileStamp present = FileStamp.of(directory.resolve(Directory.LOCK_FILE));
                return stamp != null && present != null && stamp.key().equals(present.key());
            }
            return file.isAt(directory.resolve(Directory.LOCK_FILE)) || !inode.isAt(directory);
        } catch (AccessDeniedException e) {
            return true; // no evidence that it was replaced
        }
    }

    /** Returns the holder named in the file that has replaced the lock file, or null. */
    private @Nullable Holder successor() throws IOException {
        synchronized (HELD) {
            Path path = directory.resolve(Directory.LOCK_FILE);
            if (FileStamp.of(path) == null) {
                return null;
            }
            try (LockFile other = LockFile.open(path)) {
                // Detects whether this JVM has locked the file, in which case close() keeps it
                // open.
                other.tryLock();
                return Holder.parse(readable(other));
            }
        }
    }

    private IOException lost(@Nullable Holder holder) {
        return lost(
                holder == null
                        ? "its LOCK file was deleted or replaced while the store was open"
                        : "it was opened by " + holder.words());
    }

    private boolean isTakenOver() throws IOException {
        return lease.isLost()
                && inode != null
                && inode.isAt(directory)
                && !LeaseFile.foreign(directory, inode).isEmpty();
    }

    private IOException lost(String reason) {
        return new IOException(
                "this process no longer owns the store in " + directory + ": " + reason);
    }

    /**
     * Releases the lock. Call it again after an {@link OutOfMemoryError}, and otherwise only once.
     */
    void release() throws IOException {
        synchronized (HELD) {
            IOException failure = null;
            try {
                // Do not clear the file after a takeover: this machine's cache may still show this
                // process as the holder, although the file names the new one.
                if (!isTakenOver() && file.text().equals(line)) {
                    file.write(""); // leave no stale holder in the file
                }
            } catch (IOException e) {
                failure = e;
            }
            try (file;
                    lease) {
                if (failure != null) {
                    throw failure;
                }
            } finally {
                HELD.remove(key, this);
            }
        }
    }
}
