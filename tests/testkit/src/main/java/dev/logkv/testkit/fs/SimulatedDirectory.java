package dev.logkv.testkit.fs;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileStamp;
import dev.logkv.engine.base.fs.NamedLock;
import dev.logkv.engine.base.fs.PositionalReader;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.fs.UninterruptibleOutput;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An open handle to a directory of a {@link SimulatedFileSystem}. */
final class SimulatedDirectory implements Directory {

    /** The name that fault rules match for calls on the directory itself. */
    private static final String SELF = ".";

    private final SimulatedFileSystem fs;
    private final DirectoryNode node;

    SimulatedDirectory(SimulatedFileSystem fs, DirectoryNode node) {
        this.fs = fs;
        this.node = node;
    }

    @Override
    public Path path() {
        return node.path;
    }

    @Override
    public Arena newArena() {
        return fs.newArena();
    }

    @Override
    public List<String> list() throws IOException {
        synchronized (fs) {
            fs.call(FileOperation.LIST, SELF);
            return List.copyOf(node.current.keySet());
        }
    }

    @Override
    public StoreFile create(String name) throws IOException {
        synchronized (fs) {
            check(name);
            if (node.current.containsKey(name)) {
                throw new FileAlreadyExistsException(node.path.resolve(name).toString());
            }
            fs.call(FileOperation.CREATE, name);
            Inode inode = fs.newInode();
            apply(new PendingOperation.Create(fs.nextOrder(), node, name, inode));
            return open(name, inode);
        }
    }

    @Override
    public StoreFile open(String name) throws IOException {
        synchronized (fs) {
            check(name);
            Inode inode = existing(name);
            fs.call(FileOperation.OPEN, name);
            return open(name, inode);
        }
    }

    /** {@inheritDoc} Its writes do not make memory-mapped stores durable. */
    @Override
    public UninterruptibleOutput openOutput(String name, boolean isSynced) throws IOException {
        SimulatedFile file = (SimulatedFile) open(name);
        return new UninterruptibleOutput() {
            @Override
            public void write(long offset, byte[] bytes, int from, int count) throws IOException {
                file.write(offset, MemorySegment.ofArray(bytes).asSlice(from, count));
                if (isSynced) {
                    file.fsyncCalls();
                }
            }

            @Override
            public void close() {
                file.close();
            }
        };
    }

    private StoreFile open(String name, Inode inode) {
        inode.opened++;
        return new SimulatedFile(fs, node, inode, name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        synchronized (fs) {
            check(from);
            check(to);
            Inode inode = existing(from);
            fs.call(FileOperation.RENAME, from);
            if (from.equals(to)) {
                return;
            }
            Inode replaced = node.current.get(to);
            apply(new PendingOperation.Rename(fs.nextOrder(), node, from, to, inode));
            if (replaced != null) {
                fs.unlinked(replaced);
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        synchronized (fs) {
            check(name);
            Inode inode = existing(name);
            fs.call(FileOperation.DELETE, name);
            apply(new PendingOperation.Unlink(fs.nextOrder(), node, name, inode));
            fs.unlinked(inode);
        }
    }

    @Override
    public boolean link(String name, Directory target) throws IOException {
        synchronized (fs) {
            check(name);
            Inode inode = existing(name);
            fs.call(FileOperation.CREATE, name);
            DirectoryNode other = ((SimulatedDirectory) target).node;
            if (other.current.containsKey(name)) {
                throw new FileAlreadyExistsException(other.path.resolve(name).toString());
            }
            ((SimulatedDirectory) target)
                    .apply(new PendingOperation.Create(fs.nextOrder(), other, name, inode));
            return true;
        }
    }

    @Override
    public @Nullable FileStamp stamp(String name) {
        synchronized (fs) {
            Inode inode = node.current.get(name);
            return inode == null ? null : new FileStamp(inode, 0);
        }
    }

    @Override
    public int links(String name) throws IOException {
        synchronized (fs) {
            check(name);
            return fs.links(existing(name));
        }
    }

    private void apply(PendingOperation.OfDirectory operation) {
        DirectoryNode.apply(operation, node.current);
        if (fs.isTracking()) {
            node.pending.add(operation);
        }
    }

    @Override
    public void sync() throws IOException {
        synchronized (fs) {
            Faults.Kind fault = fs.begin(FileOperation.SYNC, SELF);
            if (fault == null) {
                node.sync();
            } else {
                node.pending.clear(); // lost: a later sync does not retry them
            }
            SimulatedFileSystem.fail(SELF, fault);
        }
    }

    @Override
    public long freeBytes() {
        return fs.freeBytes();
    }

    @Override
    public long deviceBytes() {
        return fs.deviceBytes();
    }

    /**
     * Only checks that the range is within the mapping and counts the call, since all data is in
     * memory.
     */
    @Override
    public boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        mapping.asSlice(offset, bytes).get(ValueLayout.JAVA_BYTE, 0);
        fs.loaded();
        return false;
    }

    @Override
    public boolean isResident(String name, MemorySegment mapping, long offset, long bytes) {
        return true;
    }

    @Override
    public PositionalReader openReader(String name, boolean isDirect) throws IOException {
        Inode inode;
        synchronized (fs) {
            inode = existing(name);
        }
        return new PositionalReader() {
            @Override
            public boolean read(long offset, byte[] target) throws IOException {
                synchronized (fs) {
                    fs.loaded();
                    return inode.isMapped()
                            && inode.read(offset, MemorySegment.ofArray(target)) == target.length;
                }
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public long memoryBytes() {
        return fs.memoryBytes();
    }

    @Override
    public void lock() {
        synchronized (fs) {
            if (node.lockedBy != null) {
                throw new LogKVException.Locked(node.path, "by this process");
            }
            node.lockedBy = this;
        }
    }

    @Override
    public @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) {
        return node.locks.tryLock(name, mode);
    }

    @Override
    public boolean hasWriter() {
        synchronized (fs) {
            return node.lockedBy != null;
        }
    }

    @Override
    public void share() {
        synchronized (fs) {
            node.readers.add(this);
        }
    }

    @Override
    public @Nullable Exclusion exclude() {
        synchronized (fs) {
            return node.readers.isEmpty() ? () -> {} : null;
        }
    }

    @Override
    public void close() {
        synchronized (fs) {
            node.readers.remove(this);
            if (node.lockedBy == this) {
                node.lockedBy = null;
            }
        }
    }

    private Inode existing(String name) throws NoSuchFileException {
        Inode inode = node.current.get(name);
        if (inode == null) {
            throw new NoSuchFileException(node.path.resolve(name).toString());
        }
        return inode;
    }

    private static void check(String name) {
        if (name.equals(LOCK_FILE) || name.isEmpty() || name.contains("/")) {
            throw new IllegalArgumentException("'" + name + "' is not the name of a store's file");
        }
    }
}
