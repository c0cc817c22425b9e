package dev.logkv.engine.base.fs;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A directory of a {@link MemoryFileSystem}. */
final class MemoryDirectory implements Directory {

    /** The state of a directory, shared by all its open handles. */
    static final class Content {

        /** Guarded by this. */
        private final TreeMap<String, MemoryFile.Content> files = new TreeMap<>();

        private final Set<MemoryDirectory> readers = new HashSet<>();
        private @Nullable MemoryDirectory locker;
        private final LocalLocks locks = new LocalLocks();
        private int openers;

        /** Whether readers are currently excluded because a file is being recycled. */
        private boolean isExclusive;

        synchronized boolean has(String name, MemoryFile.Content file) {
            return files.get(name) == file;
        }

        synchronized void checkEmpty(Path path) throws IOException {
            if (!files.isEmpty()) {
                throw new DirectoryNotEmptyException(path.toString());
            }
        }
    }

    private final Path path;
    private final Path ground;
    private final Content content;

    /** Guarded by the content. */
    private boolean closed;

    /**
     * @param ground the OS directory in which the unnamed files are created
     */
    MemoryDirectory(Path path, Path ground, Content content) {
        this.path = path;
        this.ground = ground;
        this.content = content;
        synchronized (content) {
            content.openers++;
        }
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public List<String> list() {
        synchronized (content) {
            return List.copyOf(content.files.keySet());
        }
    }

    @Override
    public StoreFile create(String name) throws IOException {
        checkName(name);
        synchronized (content) {
            if (content.files.containsKey(name)) {
                throw new FileAlreadyExistsException(name);
            }
            Path unnamed = ground.resolve("logkv-" + Entropy.uuid());
            FileChannel channel =
                    FileChannel.open(
                            unnamed,
                            Set.of(CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE),
                            DiskFileSystem.ownerOnly(unnamed, "rw-------"));
            var file = new MemoryFile.Content(new DiskFile(name, channel));
            content.files.put(name, file);
            return new MemoryFile(content, name, file);
        }
    }

    @Override
    public StoreFile open(String name) throws IOException {
        synchronized (content) {
            return new MemoryFile(content, name, find(name));
        }
    }

    private MemoryFile.Content find(String name) throws IOException {
        MemoryFile.Content file = content.files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    private static void checkName(String name) {
        if (name.equals(LOCK_FILE) || name.contains("/")) {
            throw new IllegalArgumentException("'" + name + "' is not the name of a store's file");
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        synchronized (content) {
            MemoryFile.Content renamed = find(from);
            content.files.remove(from);
            MemoryFile.Content replaced = content.files.put(to, renamed);
            if (replaced != null) {
                replaced.letGo();
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        synchronized (content) {
            find(name).letGo();
            content.files.remove(name);
        }
    }

    @Override
    public @Nullable FileStamp stamp(String name) {
        synchronized (content) {
            MemoryFile.Content file = content.files.get(name);
            return file == null ? null : new FileStamp(file, 0);
        }
    }

    @Override
    public int links(String name) throws IOException {
        synchronized (content) {
            find(name);
            return 1;
        }
    }

    @Override
    public void sync() {
        // nothing here outlives the process
    }

    @Override
    public long freeBytes() {
        return ground.toFile().getUsableSpace();
    }

    @Override
    public long deviceBytes() {
        return ground.toFile().getTotalSpace();
    }

    /**
     * {@inheritDoc} Here the range is always resident; this only checks that the mapping is open.
     */
    @Override
    public boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        if (bytes > 0) {
            mapping.get(ValueLayout.JAVA_BYTE, offset);
        }
        return false;
    }

    @Override
    public boolean isResident(String name, MemorySegment mapping, long offset, long bytes) {
        return true;
    }

    @Override
    public PositionalReader openReader(String name, boolean isDirect) throws IOException {
        throw new IOException("a file in memory is read through its mapping");
    }

    @Override
    public long memoryBytes() {
        return Long.MAX_VALUE; // its files are never evicted
    }

    @Override
    public void lock() {
        synchronized (content) {
            if (content.locker != null) {
                throw new LogKVException.Locked(path, "by this process");
            }
            content.locker = this;
        }
    }

    @Override
    public @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) {
        return content.locks.tryLock(name, mode);
    }

    @Override
    public boolean hasWriter() {
        synchronized (content) {
            return content.locker != null;
        }
    }

    @Override
    public void share() throws IOException {
        synchronized (content) {
            try {
                while (content.isExclusive) {
                    content.wait();
                }
            } catch (InterruptedException e) {
                throw new InterruptedIOException(
                        "interrupted while waiting for the writer to recycle a file");
            }
            content.readers.add(this);
        }
    }

    @Override
    public @Nullable Exclusion exclude() {
        synchronized (content) {
            if (content.isExclusive || !content.readers.isEmpty()) {
                return null;
            }
            content.isExclusive = true;
        }
        return () -> {
            synchronized (content) {
                content.isExclusive = false;
                content.notifyAll();
            }
        };
    }

    /** {@inheritDoc} Closing the last handle deletes the files. */
    @Override
    public void close() throws IOException {
        synchronized (content) {
            if (closed) {
                return;
            }
            closed = true;
            content.readers.remove(this);
            if (content.locker == this) {
                content.locker = null;
            }
            content.openers--;
            if (content.openers == 0) {
                for (String name : list()) {
                    delete(name);
                }
            }
        }
    }
}
