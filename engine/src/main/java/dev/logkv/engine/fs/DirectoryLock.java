package dev.logkv.engine.fs;

import dev.logkv.LogKVException;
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
 * The exclusive lock of a directory. Three things make it, because none is enough:
 *
 * <ol>
 *   <li>The operating system's lock on the lock file, which ends with the process. But POSIX drops
 *       it when the process closes <em>any</em> channel on that file: a program that copies the
 *       directory of its own store does.
 *   <li>The name of the holder in the file. Whoever gets the system's lock is refused all the same
 *       while that process runs. The holder finds its name gone, or the file, if somebody came in
 *       nevertheless (from another machine or container, or after the file was deleted): see {@link
 *       #check}.
 *   <li>A registry of this process, because neither tells two users in one JVM from each other.
 * </ol>
 *
 * <p>A lock file can have names in several directories, since a copy may consist of links. Only one
 * directory may use it then, so every other one gets a file of its own: made aside, locked, and
 * renamed while it is locked. Whoever has locked a file looks again whether its name still leads
 * there.
 */
final class DirectoryLock {

    /** Under which name a new lock file is made; who has locked that may rename it. */
    static final String UNFINISHED = Directory.LOCK_FILE + ".new";

    /**
     * Who holds a file only to replace it, or has not written its name yet, is done soon: within a
     * second even if the machine is busy. Everybody else is named, and refused at once.
     */
    private static final int LOOKS = 200;

    private static final long LOOK_NANOS = 5_000_000;

    /**
     * For so long a look is good enough to write after it. Whoever comes in has to open the files
     * of the store before he can be harmed, and a thread may be stopped for longer than this
     * between a look and the write.
     */
    private static final long LATELY_NANOS = 100_000;

    /**
     * The directories that this process holds, each by the file system's own number, or where it
     * has none by its real path: a bind mount gives a second real path to the same directory, and a
     * directory that is moved gives its path to another.
     */
    private static final Map<Object, DirectoryLock> HELD = new HashMap<>();

    private final Path directory;
    private final @Nullable Inode inode;
    private final Object key;
    private final LockFile file;

    /** What the file says as long as nobody else has taken it. */
    private final String line;

    /** When this was last found to be held; long ago if it was found to be lost since. */
    private volatile long heldNanos;

    /** Identifies the file where there are no inodes. */
    private final @Nullable FileStamp stamp;

    private DirectoryLock(Place place, LockFile file, String line) throws IOException {
        this.stamp = place.inode == null ? FileStamp.of(place.lockFile()) : null;
        this.directory = place.real;
        this.inode = place.inode;
        this.key = place.key();
        this.file = file;
        this.line = line;
        this.heldNanos = System.nanoTime();
    }

    /** The directory that is to be locked. */
    private record Place(Path given, Path real, @Nullable Inode inode) {

        Object key() {
            return inode == null ? real : inode.name();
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
     * @throws LogKVException.Locked if somebody holds it, with who that is
     */
    static DirectoryLock acquire(Path directory) throws IOException {
        Path real = directory.toRealPath();
        Place place = new Place(directory, real, Inode.of(real));
        for (int look = 1; look <= LOOKS; look++) {
            synchronized (HELD) {
                DirectoryLock taken = attempt(place, look == LOOKS);
                if (taken != null) {
                    HELD.put(taken.key, taken);
                    return taken;
                }
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        throw place.refusal(null); // somebody was stopped while he took it, or many try at once
    }

    /** Returns null if it pays to look again, which it does not at the last time. */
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
            // Windows never drops the lock of a running process, so there the name is a copy's.
            if (holder != null
                    && place.inode != null
                    && !holder.isElsewhere(place.inode)
                    && holder.isAnotherThatRuns(ProcessTable.SYSTEM, present)) {
                throw place.refusal(holder);
            }
            return isLinked ? makeOwn(place, present) : named(place, file, place.lockFile());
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

    /** Makes a lock file for one directory alone, in place of the one that is there, if any. */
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
            DirectoryLock named = named(place, made, unfinished);
            Files.move(unfinished, place.lockFile(), StandardCopyOption.ATOMIC_MOVE);
            lock = named;
            return lock;
        } finally {
            if (lock == null) {
                made.close();
            }
        }
    }

    /** Writes the name of this process into a file that it has locked. */
    private static DirectoryLock named(Place place, LockFile file, Path path) throws IOException {
        if (place.inode != null) {
            place.inode.own(path);
        }
        try {
            file.write(Holder.current(place.inode).line());
        } catch (IOException e) {
            // A full device: the lock is ours, only unnamed.
        }
        return new DirectoryLock(place, file, file.text());
    }

    /** Who holds a file whose text cannot be read is not known; that it is held, is. */
    private static String readable(LockFile file) {
        try {
            return file.text();
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * Returns who has locked a directory at present, in words, or null if nobody has, as far as can
     * be known without taking the lock.
     */
    static @Nullable String holderOf(Path directory) throws IOException {
        Path real = directory.toRealPath();
        Place place = new Place(directory, real, Inode.of(real));
        synchronized (HELD) {
            if (HELD.containsKey(place.key())) {
                return "this process";
            }
            Inode present = Inode.ifThere(place.lockFile());
            if (present == null || isHeld(present) || LockFile.isKept(present)) {
                return null;
            }
            Holder holder = Holder.parse(Files.readString(place.lockFile()));
            return holder != null
                            && !holder.isElsewhere(place.inode)
                            && holder.isAnotherThatRuns(ProcessTable.SYSTEM, present)
                    ? holder.words()
                    : null;
        }
    }

    /** Returns whether a file is the lock of a directory that this process holds. */
    static boolean isHeld(@Nullable Inode file) {
        synchronized (HELD) {
            return HELD.values().stream().anyMatch(lock -> lock.file.is(file));
        }
    }

    /**
     * Checks that the directory is still this process's.
     *
     * <p>Asked after bytes were forced, the answer is certain: somebody who comes in writes his
     * name before he reads the store, so either he has found those bytes or his name is found here.
     * Asked before a change, it keeps this process from damaging what has become somebody else's.
     *
     * @throws IOException if it is not, with who has it
     */
    void check() throws IOException {
        long now = System.nanoTime();
        heldNanos = now - LATELY_NANOS;
        String present = file.text();
        if (!present.equals(line)) {
            throw lost(Holder.parse(present));
        }
        if (!isFileInPlace()) {
            throw lost(successor());
        }
        heldNanos = now;
    }

    /**
     * Returns whether any thread may ask for a {@link #check}, and not only those of the engine.
     */
    boolean isForAnyThread() {
        return file.isForAnyThread();
    }

    /**
     * As {@link #check}, unless that was done just now. A group of synced writes follows the force
     * of the one before, and is written in two parts if it crosses a page: one look, after its
     * force, does for all of that.
     */
    void checkLately() throws IOException {
        if (System.nanoTime() - heldNanos >= LATELY_NANOS) {
            check();
        }
    }

    /** A directory that was moved has taken the file with it. */
    private boolean isFileInPlace() throws IOException {
        try {
            if (inode == null) {
                FileStamp present = FileStamp.of(directory.resolve(Directory.LOCK_FILE));
                return stamp != null && present != null && stamp.key().equals(present.key());
            }
            return file.isAt(directory.resolve(Directory.LOCK_FILE)) || !inode.isAt(directory);
        } catch (AccessDeniedException e) {
            return true; // nothing is known against it
        }
    }

    /** Returns who is named in the file that has taken the place of this one, if there is any. */
    private @Nullable Holder successor() throws IOException {
        synchronized (HELD) {
            Path path = directory.resolve(Directory.LOCK_FILE);
            if (FileStamp.of(path) == null) {
                return null;
            }
            try (LockFile other = LockFile.open(path)) {
                other.tryLock(); // by which it is known whether it may be closed
                return Holder.parse(readable(other));
            }
        }
    }

    private IOException lost(@Nullable Holder holder) {
        return new IOException(
                "this process no longer owns the store in "
                        + directory
                        + ": "
                        + (holder == null
                                ? "its LOCK file was deleted or replaced while the store was open"
                                : "it was opened by " + holder.words()));
    }

    /** Lets go. Not to be called twice. */
    void release() throws IOException {
        synchronized (HELD) {
            try (file) {
                if (file.text().equals(line)) {
                    file.write(""); // so that nobody ever reads an old holder's name
                }
            } finally {
                HELD.remove(key);
            }
        }
    }
}
