package dev.logkv.engine.base.fs;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Excludes writers on other machines, which need not see this machine's OS locks. Thread-safe.
 *
 * <p>On a file system that is not known to be local, the holder of a {@link DirectoryLock} keeps a
 * {@link LeaseFile} and rewrites it every second. A process that opens the directory watches the
 * leases of other machines for ten seconds. If a lease changes, the open fails. Otherwise the
 * process deletes those leases. A holder that was only paused finds its file gone at its next
 * check. So time decides only when to take over, and no clocks are compared to decide who may
 * write. On a local file system there is neither a file nor a thread.
 *
 * <p>Each holder has a file of its own, for two reasons. A late renewal cannot overwrite what the
 * successor has written. And the file can be opened anew for each access, which makes the client of
 * a network file system ask its server; doing that with the lock file would drop the OS lock.
 */
final class Lease implements AutoCloseable {

    private static final long RENEWAL_NANOS = 1_000_000_000;

    private static final long POLL_NANOS = RENEWAL_NANOS / 4;

    /**
     * The number of polls after which an unchanged lease counts as abandoned. They take ten
     * seconds, which outlasts most JVM pauses. Other LogKV releases rely on it: never lower.
     */
    static final int POLLS = 40;

    /** The maximum difference between the last renewal times of a dead process's leases. */
    private static final Duration STOP_SPREAD = Duration.ofSeconds(2);

    /**
     * The last lease that was found abandoned. Leases of the same process that stopped at the same
     * time are not watched again, so taking over several stores needs only one wait.
     */
    private static volatile @Nullable LeaseFile lastSilent;

    private final @Nullable Inode inode;
    private final boolean isShared;

    /** The leases of other machines that are no longer renewed. */
    private final List<LeaseFile> silent;

    private final String name;

    private volatile Path directory;

    /** The renewing thread; null unless the lease is claimed. Written under this monitor. */
    private volatile @Nullable Thread renewer;

    /** Guarded by this. */
    private long renewals;

    private volatile boolean isCreated;

    private Lease(Path directory, @Nullable Inode inode, boolean isShared, List<LeaseFile> silent) {
        this.directory = directory;
        this.inode = inode;
        this.isShared = isShared;
        this.silent = silent;
        // Only a shared lease has a file, and a process's first random UUID is slow.
        this.name = LeaseFile.PREFIX + (isShared ? Entropy.uuid() : new UUID(0, 0));
    }

    /**
     * Waits until no other machine renews a lease, and returns a new lease that is not yet claimed.
     *
     * @param given the directory as the caller has named it
     * @param inode null on Windows, whose network file systems share locks
     * @throws LogKVException.Locked if another machine has locked the directory
     */
    static Lease await(Path given, Path directory, @Nullable Inode inode, Mounts mounts)
            throws IOException {
        if (inode == null) {
            return new Lease(directory, null, false, List.of());
        }
        boolean isShared = !mounts.isLocal(directory);
        List<LeaseFile> found = LeaseFile.foreign(directory, inode);
        List<LeaseFile> watched = new ArrayList<>(found);
        // Do not wait for leases that are known to be abandoned. In a local directory, which may be
        // exported to other machines, a lease's age is reliable, because this machine sets the
        // modification times.
        watched.removeIf(lease -> (!isShared && !lease.isRecent()) || hasStoppedWithLast(lease));
        for (int poll = 0; poll < POLLS && !watched.isEmpty(); poll++) {
            mounts.pause(POLL_NANOS);
            for (LeaseFile before : List.copyOf(watched)) {
                LeaseFile now = LeaseFile.read(before.path());
                if (now == null) {
                    watched.remove(before);
                    found.remove(before);
                } else if (!now.text().equals(before.text())) {
                    throw new LogKVException.Locked(given, "by " + now.words());
                }
            }
        }
        if (!watched.isEmpty()) {
            lastSilent = watched.getFirst();
        }
        return new Lease(directory, inode, isShared, found);
    }

    private static boolean hasStoppedWithLast(LeaseFile lease) {
        LeaseFile last = lastSilent;
        return last != null
                && lease.holder() != null
                && lease.words().equals(last.words())
                && lease.inode().device() == last.inode().device()
                && Duration.between(lease.renewed(), last.renewed()).abs().compareTo(STOP_SPREAD)
                        < 0;
    }

    /**
     * Creates this lease and deletes all others. The caller must hold the OS lock. Of two machines
     * that claim at once, at least one sees the other's file.
     *
     * @return false, having changed nothing, if another machine has created a lease since {@link
     *     #await}
     */
    synchronized boolean claim() throws IOException {
        if (inode == null) {
            return true;
        }
        if (isShared && renewer == null) {
            create(inode);
        }
        List<Path> others = LeaseFile.list(directory);
        others.remove(file());
        for (Path other : others) {
            if (isRival(other, inode)) {
                close();
                return false;
            }
        }
        for (Path other : others) {
            Files.deleteIfExists(other);
        }
        return true;
    }

    private void create(Inode owner) throws IOException {
        createFile(owner);
        Thread thread =
                Thread.ofPlatform()
                        .name("logkv-lease")
                        .daemon()
                        .inheritInheritableThreadLocals(false)
                        .unstarted(this::keepRenewing);
        renewer = thread;
        renew();
        thread.start();
    }

    /**
     * Creates the lease file. A full disk is ignored, because the store must open so that space can
     * be freed. Each renewal then retries the creation.
     */
    private void createFile(Inode owner) throws IOException {
        try {
            Files.createFile(file(), DiskFileSystem.ownerOnly(directory, "rw-------"));
            isCreated = true;
            owner.own(file());
        } catch (IOException e) {
            if (!FullDevice.isReasonOf(e)) {
                throw e;
            }
        }
    }

    private boolean isRival(Path path, Inode here) throws IOException {
        if (silent.stream().anyMatch(lease -> lease.path().equals(path))) {
            return false;
        }
        LeaseFile lease = LeaseFile.read(path);
        return lease != null && lease.isForeign(here);
    }

    /**
     * Renews the lease every second until it is closed. Each lease has its own thread for this, so
     * that neither a busy pool nor another slow mount can delay a renewal.
     */
    private void keepRenewing() {
        while (Thread.currentThread().equals(renewer)) {
            LockSupport.parkNanos(RENEWAL_NANOS);
            // Clear any interrupt, which would close the channel.
            var ignored = Thread.interrupted();
            try {
                renew();
            } catch (RuntimeException | VirtualMachineError e) {
                // An OutOfMemoryError, possibly wrapped. The next renewal may succeed.
            }
        }
    }

    /**
     * Rewrites the lease file. A file that another process has deleted is not recreated, so a lost
     * lease stays lost.
     */
    synchronized void renew() {
        if (renewer == null) {
            return;
        }
        try (FileChannel channel = openFile()) {
            ByteBuffer text =
                    StandardCharsets.UTF_8.encode(
                            LeaseFile.text(++renewals, Holder.current(inode)));
            while (text.hasRemaining()) {
                channel.write(text, text.position());
            }
            channel.force(false);
        } catch (IOException e) {
            // The next renewal may succeed. If a machine takes over before that, isLost shows it.
        }
    }

    private FileChannel openFile() throws IOException {
        if (!isCreated && inode != null) {
            createFile(inode);
        }
        return FileChannel.open(file(), WRITE, NOFOLLOW_LINKS);
    }

    /** Returns whether another process has deleted the file. Any thread may call this. */
    boolean isLost() {
        if (renewer == null || !isCreated) {
            return false;
        }
        try {
            FileChannel.open(file(), READ, NOFOLLOW_LINKS).close();
            return false;
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            // Fall back to a check that needs no file descriptor, but whose result may be cached.
            return Files.notExists(file());
        }
    }

    /** Returns whether another machine may mount the directory. */
    boolean isShared() {
        return isShared;
    }

    /** Describes the process on another machine whose lease was not renewed, or returns null. */
    @Nullable String predecessor() {
        return silent.isEmpty() ? null : silent.getFirst().words();
    }

    /** Records the directory's new path after a rename. */
    void movedTo(Path path) {
        directory = path;
    }

    private Path file() {
        return directory.resolve(name);
    }

    /** Ends the renewals and deletes the file. Idempotent. */
    @Override
    public synchronized void close() throws IOException {
        Thread thread = renewer;
        if (thread != null) {
            renewer = null;
            isCreated = false;
            LockSupport.unpark(thread);
            Files.deleteIfExists(file());
        }
    }
}
