package dev.logkv.testkit.fs;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.fs.PendingOperation.Write;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory file system that tracks durability and generates the disk states that a crash could
 * leave.
 *
 * <p>For each file and directory it keeps the durable state, the current state, and the ordered
 * list of pending operations between the two. {@link dev.logkv.engine.base.fs.StoreFile#fsync}
 * makes one file's content durable, and {@link Directory#sync} one directory's entries. Neither
 * implies the other.
 *
 * <p>A <em>boundary</em> (crash point) precedes every mutating call, and a test driver can add more
 * with {@link #boundary}. At each one, the {@link CrashListener} may request {@linkplain
 * Boundary#images crash images}, which can be opened as separate file systems. For the oracle to be
 * exact, the driver marks two boundaries after each store operation: one before and one after
 * recording it as acknowledged.
 *
 * <p>Failures can be injected with {@link #faults}, and the disk has a {@linkplain #limit
 * capacity}. As on real file systems, a failed sync loses the data it should have made durable, and
 * the next sync succeeds.
 *
 * <p>Mappings alias the file's memory. With {@code --enable-native-access}, closing an arena
 * invalidates its mappings; without it, only {@link #assertNothingLeaked} checks arenas. A mapped
 * file cannot grow beyond the memory already allocated for it.
 *
 * <p>Thread-safe: this object's monitor guards all state.
 */
public final class SimulatedFileSystem implements FileSystem, AutoCloseable {

    private final Map<Path, DirectoryNode> directories = new TreeMap<>();
    private final Set<Inode> inodes = new LinkedHashSet<>();
    private final Map<FileOperation, Long> counts = new EnumMap<>(FileOperation.class);
    private final Faults faults = new Faults();
    private final MemoryPool pool;
    private final @Nullable CrashOptions options;

    private boolean oneThread;
    private long bytesMax = 1L << 50;
    private long memoryBytes = Long.MAX_VALUE;
    private long loads;
    private long order;
    private long boundaries;

    /** The order of the first operation after the last boundary. */
    private long freshOrder;

    private @Nullable CrashListener listener;

    /** The content of the last deleted file, used as stale data in newly allocated blocks. */
    private Content lastUnlinked = Content.EMPTY;

    SimulatedFileSystem(@Nullable CrashOptions options, MemoryPool pool) {
        this.options = options;
        this.pool = pool;
    }

    /**
     * Returns an empty file system that does not track durability. It is faster but cannot crash.
     */
    public static SimulatedFileSystem inMemory() {
        return new SimulatedFileSystem(null, new MemoryPool());
    }

    /** Returns an empty file system that tracks durability and can produce crash images. */
    public static SimulatedFileSystem crashable(CrashOptions options) {
        return new SimulatedFileSystem(options, new MemoryPool());
    }

    /** Returns a new, empty file system with the same options and memory pool. */
    public SimulatedFileSystem another() {
        return new SimulatedFileSystem(options, pool);
    }

    @Override
    public synchronized Directory openDirectory(Path path) {
        return new SimulatedDirectory(
                this, directories.computeIfAbsent(path.normalize(), DirectoryNode::new));
    }

    /**
     * Hard-links every file of a directory into a new one, like {@code cp -al}. Atomic and
     * immediately durable.
     */
    public synchronized void linkAll(Path from, Path to) {
        DirectoryNode copy = node(to.normalize());
        copy.durable.putAll(node(from.normalize()).current);
        copy.current.putAll(copy.durable);
    }

    /** Renames a directory atomically. The rename is immediately durable. */
    @Override
    public synchronized void renameDirectory(Path from, Path to) throws IOException {
        call(FileOperation.RENAME, from.toString());
        DirectoryNode node = directories.remove(from.normalize());
        if (node == null || directories.containsKey(to.normalize())) {
            throw new IOException("cannot rename " + from + " to " + to);
        }
        node.path = to.normalize();
        directories.put(node.path, node);
    }

    @Override
    public synchronized void deleteDirectory(Path path) {
        directories.remove(path.normalize());
    }

    @Override
    public Path realPath(Path path) {
        return path.normalize();
    }

    @Override
    public synchronized boolean isDirectory(Path path) {
        return directories.containsKey(path.normalize());
    }

    @Override
    public synchronized List<String> subdirectories(Path path) {
        return directories.keySet().stream()
                .filter(each -> path.normalize().equals(each.getParent()))
                .map(each -> String.valueOf(each.getFileName()))
                .toList();
    }

    /**
     * Declares that one thread does all work from now on, including the engine's, so that mappings
     * can use confined arenas. Closing a shared arena requires a handshake with every JVM thread,
     * and a crash test closes about ten per image.
     */
    public synchronized void useOneThread() {
        oneThread = true;
    }

    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    synchronized Arena newArena() {
        return oneThread ? Arena.ofConfined() : Arena.ofShared();
    }

    /**
     * Sets the listener for boundaries, or null for none, which is faster. The listener runs with
     * the lock held and must not modify the file system.
     */
    public synchronized void onBoundary(@Nullable CrashListener listener) {
        if (options == null) {
            throw new IllegalStateException("this file system does not keep what is durable");
        }
        this.listener = listener;
    }

    /** Marks a crash point and returns it. */
    public synchronized Boundary boundary(String label) {
        return boundary(label, null);
    }

    /** Returns the fault injector. */
    public Faults faults() {
        return faults;
    }

    /** Sets the memory available to the page cache, in bytes. Unlimited by default. */
    public synchronized void memory(long bytes) {
        memoryBytes = bytes;
    }

    synchronized long memoryBytes() {
        return memoryBytes;
    }

    synchronized void loaded() {
        loads++;
    }

    /** Returns the number of prefetch requests made through {@link Directory#load}. */
    public synchronized long loads() {
        return loads;
    }

    /** Sets the disk capacity, in bytes. */
    public synchronized void limit(long bytes) {
        bytesMax = bytes;
    }

    /** Returns the number of calls of a kind, including failed ones. */
    public synchronized long count(FileOperation operation) {
        return counts.getOrDefault(operation, 0L);
    }

    /** Returns the number of boundaries so far. */
    public synchronized long boundaries() {
        return boundaries;
    }

    /** Fails if a file is open, a mapping's arena is alive, or a directory is locked. */
    public synchronized void assertNothingLeaked() {
        List<String> leaks = new ArrayList<>();
        for (Inode inode : inodes) {
            if (inode.opened > 0) {
                leaks.add(nameOf(inode) + " is open " + inode.opened + " times");
            }
            if (inode.isMapped()) {
                leaks.add(nameOf(inode) + " is mapped");
            }
        }
        for (DirectoryNode directory : directories.values()) {
            if (directory.lockedBy != null) {
                leaks.add(directory.path + " is locked");
            }
        }
        if (!leaks.isEmpty()) {
            throw new AssertionError("leaked: " + String.join(", ", leaks));
        }
    }

    private String nameOf(Inode inode) {
        for (DirectoryNode directory : directories.values()) {
            for (Map.Entry<String, Inode> entry : directory.current.entrySet()) {
                if (entry.getValue() == inode) {
                    return entry.getKey();
                }
            }
        }
        return "a deleted file";
    }

    /**
     * Returns the files' memory to the pool, except for memory that is still mapped. Files and
     * mappings must not be used afterwards.
     */
    @Override
    public synchronized void close() {
        inodes.forEach(Inode::release);
        inodes.clear();
        directories.clear();
    }

    // Used by the simulated files and directories, with the lock held.

    public boolean isTracking() {
        return options != null;
    }

    /** Returns the fsync semantics, which are irrelevant if durability is not tracked. */
    FsyncReach reach() {
        return options == null ? FsyncReach.STORED : options.reach();
    }

    /** Returns the order that the next operation will have. */
    long order() {
        return order;
    }

    long nextOrder() {
        return order++;
    }

    MemoryPool pool() {
        return pool;
    }

    Inode newInode() {
        return newInode(Content.EMPTY);
    }

    Inode newInode(Content content) {
        Inode inode = new Inode(this, content);
        inodes.add(inode);
        return inode;
    }

    /** Adds a file that is durable from the start. */
    void restore(DirectoryNode directory, String name, Content content) {
        Inode inode = newInode(content);
        directory.durable.put(name, inode);
        directory.current.put(name, inode);
    }

    /**
     * Attributes all operations so far to an earlier process, so that a process crash cannot
     * interrupt them.
     */
    void forgetFresh() {
        freshOrder = order;
    }

    /** Returns the number of hard links to a file. */
    int links(Inode inode) {
        int links = 0;
        for (DirectoryNode directory : directories.values()) {
            links += Collections.frequency(directory.current.values(), inode);
        }
        return links;
    }

    /** Returns a directory, creating it if necessary. */
    DirectoryNode node(Path path) {
        return directories.computeIfAbsent(path, DirectoryNode::new);
    }

    void unlinked(Inode inode) {
        inode.observe();
        lastUnlinked = inode.observed();
        inode.linked = links(inode) > 0;
        releaseIfUnused(inode);
    }

    void releaseIfUnused(Inode inode) {
        if (!inode.isInUse()) {
            inode.release();
            inodes.remove(inode);
        }
    }

    /** Begins an all-or-nothing call, and throws if a fault is injected. */
    void call(FileOperation operation, String name) throws IOException {
        fail(name, begin(operation, name));
    }

    /** Counts a call, reports the boundary before it, and returns the fault to inject, or null. */
    Faults.@Nullable Kind begin(FileOperation operation, String name) {
        return begin(operation, name, null);
    }

    Faults.@Nullable Kind begin(FileOperation operation, String name, @Nullable Write write) {
        counts.merge(operation, 1L, Long::sum);
        if (operation.isMutating() && listener != null) {
            boundary(operation.name().toLowerCase(Locale.ROOT) + " " + name, write);
        }
        return faults.next(operation, name);
    }

    static void fail(String name, Faults.@Nullable Kind fault) throws IOException {
        if (fault != null) {
            throw fault.exception(name);
        }
    }

    /**
     * Returns how many bytes of an allocation succeed, given the free space and the injected fault.
     */
    long fitting(long bytes, Faults.@Nullable Kind fault) {
        if (fault == Faults.Kind.IO_ERROR) {
            return 0;
        }
        return Math.min(fault == null ? bytes : bytes / 2, freeBytes());
    }

    synchronized long deviceBytes() {
        return bytesMax;
    }

    public synchronized long freeBytes() {
        long used = 0;
        for (Iterator<Inode> all = inodes.iterator(); all.hasNext(); ) {
            Inode inode = all.next();
            if (inode.isInUse()) {
                used += inode.size();
            } else {
                inode.release();
                all.remove();
            }
        }
        return Math.max(0, bytesMax - used);
    }

    private Boundary boundary(String label, @Nullable Write inFlight) {
        long since = freshOrder;
        inodes.forEach(Inode::observe);
        freshOrder = order;
        Boundary boundary = new Boundary(this, boundaries++, label, since, inFlight);
        if (listener != null) {
            listener.atBoundary(boundary);
        }
        return boundary;
    }

    CrashOptions options() {
        if (options == null) {
            throw new IllegalStateException("this file system does not keep what is durable");
        }
        return options;
    }

    public Collection<DirectoryNode> directories() {
        return directories.values();
    }

    Content lastUnlinked() {
        return lastUnlinked;
    }
}
