package dev.logkv.engine.base.fs;

import static java.util.Objects.requireNonNull;

import com.sun.management.OperatingSystemMXBean;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.NamedLock.Mode;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Directory} in the operating system's file system. Before each modification it checks
 * that the directory has not been moved and that its lock, if taken, is still held.
 */
final class DiskDirectory implements Directory {

    private static final Set<OpenOption> OPEN =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);

    private static final Set<OpenOption> CREATE =
            Set.of(
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE_NEW);

    /** The named lock that {@link #hasWriter} probes. Shared between processes: never rename. */
    private static final String WRITER = "LOCK";

    /**
     * How many times a reader tries to take the shared lock. The writer normally blocks readers
     * only while it renames a file and syncs one page.
     */
    private static final int SHARE_ATTEMPTS = 2_000;

    /**
     * How many times a writer tries to take the {@link #WRITER} lock. It must retry, because {@link
     * #hasWriter} briefly holds that lock to probe it.
     */
    private static final int WRITER_ATTEMPTS = 200;

    private static final long RETRY_NANOS = 5_000_000;

    private final Path path;

    /** The directory's inode, used to detect a move; null if the file system has no inodes. */
    private final @Nullable Inode inode;

    private final Set<OpenOption> options;
    private final Mounts mounts;

    /**
     * The files that {@link #discard} could not delete yet. They are forgotten at {@link #close},
     * because another store may then use their names.
     */
    private final Set<String> deferred = ConcurrentHashMap.newKeySet();

    private volatile @Nullable DirectoryLock lock;

    /** The shared lock taken by {@link #share}, or null. Guarded by this. */
    private @Nullable NamedLock readers;

    /** The {@link #WRITER} lock taken by {@link #lock()}, or null. Guarded by this. */
    private @Nullable NamedLock writer;

    /**
     * Opens a directory for reading and writing, without locking it.
     *
     * @param path an existing directory
     */
    DiskDirectory(Path path, Mounts mounts) throws IOException {
        this(path, OPEN, mounts);
    }

    private DiskDirectory(Path path, Set<OpenOption> options, Mounts mounts) throws IOException {
        this.mounts = mounts;
        this.path = path;
        this.options = options;
        // Trigger any automount before reading the inode, because mounting replaces the inode.
        boolean _ = Files.exists(path.resolve("."));
        this.inode = Inode.of(path);
    }

    /** Returns a directory whose files are opened for reading. */
    static Directory forReading(Path path) throws IOException {
        return new ReadOnlyDirectory(
                new DiskDirectory(path, Set.of(StandardOpenOption.READ), Mounts.SYSTEM));
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public List<String> list() throws IOException {
        checkInPlace();
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(path, entry -> !isHidden(entry) && isListed(entry))) {
            for (Path entry : entries) {
                names.add(entry.getFileName().toString());
            }
        } catch (DirectoryIteratorException e) {
            throw FileFailure.explained(path, requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw FileFailure.explained(path, e);
        }
        Collections.sort(names);
        return names;
    }

    private static boolean isListed(Path entry) {
        try {
            return OwnNames.matches(entry.getFileName().toString())
                    || FileIdentity.isFile(
                            entry, Files.readAttributes(entry, BasicFileAttributes.class));
        } catch (IOException e) {
            return false; // another program's entry that was deleted, or is a dangling link
        }
    }

    @Override
    public boolean isEmpty() throws IOException {
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(path, entry -> !isHidden(entry))) {
            return !entries.iterator().hasNext();
        } catch (IOException e) {
            throw FileFailure.explained(path, e);
        }
    }

    private static boolean isHidden(Path entry) {
        String name = entry.getFileName().toString();
        return name.equals(LOCK_FILE)
                || name.equals(DirectoryLock.UNFINISHED)
                || name.equals(RangeLocks.NAME)
                || name.startsWith(LeaseFile.PREFIX)
                || name.endsWith(BusyFiles.SUFFIX)
                || SystemFiles.matches(name);
    }

    @Override
    public StoreFile create(String name) throws IOException {
        Path file = resolveToChange(name);
        FileChannel channel =
                FileFailure.explained(
                        file,
                        () ->
                                FileChannel.open(
                                        file, CREATE, DiskFileSystem.ownerOnly(file, "rw-------")));
        try {
            if (inode != null) {
                inode.own(file);
            }
            return new GuardedFile(new DiskFile(FileIdentity.of(file), channel, true), this);
        } catch (Throwable failure) {
            channel.close();
            throw failure;
        }
    }

    @Override
    public StoreFile open(String name) throws IOException {
        Path file = resolveInPlace(name);
        boolean writes = options.contains(StandardOpenOption.WRITE);
        DiskFile opened =
                FileFailure.explained(
                        file, () -> SharingViolations.open(file, writes, () -> open(file, writes)));
        return new GuardedFile(opened, this);
    }

    private DiskFile open(Path file, boolean writes) throws IOException {
        return new DiskFile(FileIdentity.ofFile(file), FileChannel.open(file, options), writes);
    }

    /**
     * {@inheritDoc} Supported only on Linux. Elsewhere {@code O_DSYNC} guarantees less than a full
     * fsync, and an unsynced write call has no advantage over a mapping. Unsynced calls also need
     * {@linkplain Mounts#hasCheapCalls a suitable file system}.
     */
    @Override
    public @Nullable UninterruptibleOutput openOutput(String name, boolean isSynced)
            throws IOException {
        DirectoryLock held = lock;
        if (!DiskFile.IS_LINUX
                || held == null
                || !held.isForAnyThread()
                || !(isSynced || mounts.hasCheapCalls(path))) {
            return null;
        }
        FullDevice.prepare();
        Path file = resolveToChange(name);
        // Opening a missing file would create it.
        return Files.exists(file) ? new DiskOutput(this, file, isSynced) : null;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Path file = resolveToChange(from);
        Path renamed = resolve(to);
        FileFailure.explained(file, () -> SharingViolations.move(file, renamed));
    }

    @Override
    public void delete(String name) throws IOException {
        BusyFiles.delete(resolveToChange(name));
    }

    @Override
    public boolean discard(String name) throws IOException {
        retryDiscards();
        Path file = resolveToChange(name);
        if (inode == null && Files.isDirectory(file)) {
            return false; // deleteNow would rename another program's directory out of sight
        }
        try {
            BusyFiles.deleteNow(file);
            return true;
        } catch (DirectoryNotEmptyException e) {
            return false;
        } catch (FileSystemException e) {
            if (inode == null && e instanceof NoSuchFileException) {
                return true; // its deferred deletion may have succeeded since it was listed
            } else if (inode != null) {
                throw e;
            }
            deferred.add(name);
            return false;
        }
    }

    @Override
    public long retryDiscards() {
        if (deferred.isEmpty()) {
            return 0; // avoids an allocation, because the heap may be exhausted
        }
        deferred.removeIf(this::tryDelete);
        return deferred.stream().mapToLong(name -> resolve(name).toFile().length()).sum();
    }

    private boolean tryDelete(String name) {
        try {
            BusyFiles.deleteNow(resolveToChange(name));
            return true;
        } catch (IOException e) {
            return FileFailure.isMissing(e);
        }
    }

    @Override
    public boolean link(String name, Directory target) throws IOException {
        Path file = resolveInPlace(name);
        // Without inodes there are no link counts, so only links into a subdirectory are allowed. A
        // subdirectory holds files of this store that are never rewritten.
        if (!(target instanceof DiskDirectory other)
                || (inode == null && !other.path.startsWith(path))) {
            return false;
        }
        try {
            Files.createLink(other.resolveToChange(name), file);
            return true;
        } catch (FileAlreadyExistsException | NoSuchFileException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException e) {
            return false; // another file system, or too many links
        }
    }

    @Override
    public @Nullable FileStamp stamp(String name) throws IOException {
        return FileStamp.of(resolve(name));
    }

    @Override
    public int links(String name) throws IOException {
        Inode file = Inode.of(resolveInPlace(name));
        if (file == null && stamp(name) == null) {
            throw new NoSuchFileException(resolve(name).toString());
        }
        return file == null ? 1 : file.links();
    }

    @Override
    public void sync() throws IOException {
        checkInPlace();
        DiskFileSystem.sync(path);
        checkHeld();
        retryDiscards();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Uses {@link File}, which queries the kernel by path. A {@link java.nio.file.FileStore}
     * first searches the mount table, which is missing under some root directories.
     */
    @Override
    public long freeBytes() throws IOException {
        BusyFiles.sweepIfDue();
        File file = path.toFile();
        long free = file.getUsableSpace();
        if (free > 0) {
            return free;
        }
        checkInPlace();
        return file.getTotalSpace() > 0 ? free : Long.MAX_VALUE;
    }

    @Override
    public long deviceBytes() {
        long bytes = path.toFile().getTotalSpace();
        return bytes > 0 ? bytes : Long.MAX_VALUE;
    }

    @Override
    public boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        return PageCache.load(resolve(name), mapping, offset, bytes);
    }

    @Override
    public boolean isResident(String name, MemorySegment mapping, long offset, long bytes) {
        return PageCache.isResident(mapping, offset, bytes);
    }

    @Override
    public PositionalReader openReader(String name, boolean isDirect) throws IOException {
        return isDirect ? DirectReader.open(resolve(name)) : new DiskReader(resolve(name));
    }

    @Override
    public long memoryBytes() {
        return memoryOfProcess();
    }

    /** Returns the machine's memory or the container's limit, in bytes. */
    static long memoryOfProcess() {
        long limit =
                ControlGroup.memoryBytes(Path.of("/proc/self/cgroup"), Path.of("/sys/fs/cgroup"));
        try {
            var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
            return Math.min(system.getTotalMemorySize(), limit);
        } catch (NoClassDefFoundError e) {
            // An earlier OutOfMemoryError has made the management classes fail to initialize.
            return limit;
        }
    }

    @Override
    public synchronized void lock() throws IOException {
        FileFailure.Call<DirectoryLock> acquire = () -> DirectoryLock.acquire(path, mounts);
        lock =
                FileFailure.explained(
                        path, () -> SharingViolations.open(path.resolve(LOCK_FILE), true, acquire));
        if (inode == null) {
            BusyFiles.sweepLeftovers(path);
        }
        try {
            writer = await(RangeLocks.rangeOf(WRITER, inode), Mode.EXCLUSIVE, WRITER_ATTEMPTS);
        } catch (IOException e) {
            // Assume that the disk is too full to create the file for named locks, and continue
            // without the WRITER lock. Readers create that file themselves, and detect the writer
            // from the holder recorded in the LOCK file.
        }
    }

    @Override
    public @Nullable Takeover takeover() {
        DirectoryLock held = lock;
        return held == null ? null : held.takeover();
    }

    @Override
    public @Nullable NamedLock tryLock(String name, Mode mode) throws IOException {
        checkInPlace();
        return await(RangeLocks.rangeOf(name, inode), mode, 1);
    }

    @Override
    public boolean hasWriter() throws IOException {
        try (NamedLock probe = tryLock(WRITER, Mode.SHARED)) {
            if (probe == null) {
                return true;
            }
        }
        return DirectoryLock.holderOf(path) != null;
    }

    @Override
    public synchronized void share() throws IOException {
        NamedLock taken = await(RangeLocks.READERS, Mode.SHARED, SHARE_ATTEMPTS);
        if (taken == null) {
            throw new LogKVException.Locked(path, "by a process that is blocking readers");
        }
        try (NamedLock ignored = readers) {
            readers = taken;
        }
    }

    /** {@inheritDoc} An I/O error counts as a possible reader, so the file is not recycled. */
    @Override
    public @Nullable Exclusion exclude() {
        try {
            return RangeLocks.tryLock(path, RangeLocks.READERS, Mode.EXCLUSIVE);
        } catch (IOException e) {
            return null;
        }
    }

    private @Nullable NamedLock await(long range, Mode mode, int attempts) throws IOException {
        try {
            NamedLock taken = tryLock(range, mode);
            for (int i = 1; taken == null && i < attempts; i++) {
                LockSupport.parkNanos(RETRY_NANOS);
                taken = tryLock(range, mode);
            }
            return taken;
        } catch (IOException e) {
            throw FileFailure.explained(path, e);
        }
    }

    private @Nullable NamedLock tryLock(long range, Mode mode) throws IOException {
        return SharingViolations.<@Nullable NamedLock>open(
                path.resolve(RangeLocks.NAME),
                mode == Mode.EXCLUSIVE,
                () -> RangeLocks.tryLock(path, range, mode));
    }

    @Override
    public synchronized void close() throws IOException {
        retryDiscards();
        deferred.clear();
        BusyFiles.sweep();
        try (NamedLock ignored = readers;
                NamedLock _ = writer) {
            readers = null;
            writer = null;
        } finally {
            release();
        }
    }

    /**
     * Releases the directory lock. If that runs out of memory, keeps the reference to the lock so
     * that the next call can retry.
     */
    private void release() throws IOException {
        DirectoryLock held = lock;
        lock = null;
        try {
            if (held != null) {
                held.release();
            }
        } catch (OutOfMemoryError e) {
            lock = held;
            throw e;
        }
    }

    /** Calls {@link DirectoryLock#check} if this object has locked the directory. */
    void checkHeld() throws IOException {
        DirectoryLock held = lock;
        if (held != null) {
            held.check();
        }
    }

    /**
     * Like {@link #checkHeld}, but skips the check if one has just succeeded. For use before a
     * write; see {@link DirectoryLock#checkLately}.
     */
    void checkHeldLately() throws IOException {
        DirectoryLock held = lock;
        if (held != null) {
            held.checkLately();
        }
    }

    /**
     * Checks that the directory has not been moved. Files are resolved by path, but the lock moves
     * with the directory. Another directory with the same file names could take over the path.
     */
    private void checkInPlace() throws IOException {
        if (inode != null && !inode.isAt(path)) {
            throw new IOException(path + " was moved or deleted while the store is open");
        }
    }

    /** Resolves a name after checking that the directory is in place and its lock is not lost. */
    private Path resolveToChange(String name) throws IOException {
        Path file = resolveInPlace(name);
        checkHeld();
        return file;
    }

    /** Resolves a name after checking that the directory is in place. */
    private Path resolveInPlace(String name) throws IOException {
        Path file = resolve(name);
        checkInPlace();
        return file;
    }

    /**
     * Resolves a name. Rejects paths outside this directory, and the lock files, because closing
     * one would drop its locks.
     */
    private Path resolve(String name) {
        Path file = path.resolve(name);
        if (name.equals(LOCK_FILE)
                || name.equals(RangeLocks.NAME)
                || !path.equals(file.getParent())) {
            throw new IllegalArgumentException("'" + name + "' is not the name of a store's file");
        }
        return file;
    }
}
