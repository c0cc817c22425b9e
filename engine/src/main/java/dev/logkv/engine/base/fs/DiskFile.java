package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A {@link StoreFile} backed by a {@link FileChannel}. */
final class DiskFile implements StoreFile {

    /**
     * Maximum heap bytes per system call. The JDK copies them through a direct buffer of that size,
     * which it caches per thread.
     */
    private static final int HEAP_CALL_BYTES_MAX = 1 << 20;

    /**
     * The minimum size of a mapped range that is removed from the page tables before an fsync; see
     * {@link #fsync(MemorySegment)}.
     */
    private static final long UNLOAD_BYTES_MIN = 128 << 10;

    /**
     * Whether this is Linux, where an fsync writes all dirty pages of a file, including those
     * written through mappings. Other systems do not guarantee that, and neither does {@link
     * FileChannel#force}, which uses F_FULLFSYNC on macOS and FlushFileBuffers on Windows.
     */
    static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

    /**
     * A shared buffer of zeros. It is allocated at first use, because a failure in a static
     * initializer would leave this class unusable.
     */
    private static volatile @Nullable MemorySegment zeros;

    /**
     * Thrown in place of an {@link OutOfMemoryError} during an fsync. A successful fsync allocates
     * nothing, so the error means that the fsync failed and its exception could not be allocated.
     * The fsync must not be retried, because the kernel reports a failure only once.
     */
    @SuppressWarnings("StaticAssignmentOfThrowable") // preallocated for a full heap
    private static final IOException UNREPORTED =
            new IOException("an fsync failed, and no memory was left to report the reason");

    private final String name;
    private final FileChannel channel;
    private final boolean isMappingSynced;

    /** Detects whether the file's path still refers to it. Null for an unnamed file. */
    private final @Nullable FileIdentity identity;

    /**
     * The path through which to sync the file, or null if the channel can do that. Windows flushes
     * only through a handle with write access, and the JDK ignores its refusal.
     */
    private final @Nullable Path syncPath;

    DiskFile(String name, FileChannel channel) {
        this(name, channel, IS_LINUX);
    }

    /**
     * @param isMappingSynced whether an fsync of the channel covers mmap writes
     */
    DiskFile(String name, FileChannel channel, boolean isMappingSynced) {
        this(name, channel, isMappingSynced, null, null);
    }

    /**
     * @param isWritable whether the channel was opened for writing
     */
    DiskFile(FileIdentity identity, FileChannel channel, boolean isWritable) {
        this(
                String.valueOf(identity.path().getFileName()),
                channel,
                IS_LINUX,
                identity,
                isWritable || DiskFileSystem.isPosix(identity.path()) ? null : identity.path());
    }

    private DiskFile(
            String name,
            FileChannel channel,
            boolean isMappingSynced,
            @Nullable FileIdentity identity,
            @Nullable Path syncPath) {
        this.syncPath = syncPath;
        this.identity = identity;
        this.name = name;
        this.channel = channel;
        this.isMappingSynced = isMappingSynced;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isCurrent() throws IOException {
        return identity != null && identity.isCurrent(channel);
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Setting only the length would leave a sparse file, in which an mmap write faults when the
     * disk is full.
     */
    @Override
    public void allocate(long from, long to) throws IOException {
        for (long offset = from; offset < to; ) {
            long count = Math.min(FOLIO_BYTES - offset % FOLIO_BYTES, to - offset);
            write(offset, zeros().asSlice(0, count));
            offset += count;
        }
    }

    @Override
    public void extend(long bytes) throws IOException {
        long size = channel.size();
        if (bytes < size) {
            throw new IllegalArgumentException(
                    name + " has " + size + " bytes already, cannot extend it to " + bytes);
        }
        if (bytes > size) {
            write(bytes - 1, zeros().asSlice(0, 1));
        }
    }

    @Override
    public void write(long offset, MemorySegment bytes) throws IOException {
        long done = 0;
        while (done < bytes.byteSize()) {
            ByteBuffer buffer = slice(bytes, done);
            while (buffer.hasRemaining()) {
                done += channel.write(buffer, offset + done);
            }
        }
    }

    @Override
    public long read(long offset, MemorySegment target) throws IOException {
        long done = 0;
        while (done < target.byteSize()) {
            int count = channel.read(slice(target, done), offset + done);
            if (count < 0) {
                break;
            }
            done += count;
        }
        return done;
    }

    private static ByteBuffer slice(MemorySegment bytes, long from) {
        long count =
                Math.min(
                        bytes.isNative() ? CALL_BYTES : HEAP_CALL_BYTES_MAX,
                        bytes.byteSize() - from);
        return bytes.asSlice(from, count).asByteBuffer();
    }

    @Override
    public void fsync() throws IOException {
        try {
            if (syncPath == null) {
                channel.force(false);
            } else {
                fsyncReopened(syncPath);
            }
        } catch (OutOfMemoryError e) {
            throw UNREPORTED;
        }
    }

    /**
     * Syncs a file through a new, writable channel. A file that has lost its name needs no sync,
     * because a store deletes, recycles or replaces a file only after its data is durable
     * elsewhere.
     */
    private static void fsyncReopened(Path path) throws IOException {
        try (FileChannel writable =
                SharingViolations.open(
                        path, true, () -> FileChannel.open(path, StandardOpenOption.WRITE))) {
            writable.force(false);
        } catch (NoSuchFileException e) {
            // The writer has deleted the file, so there is nothing to sync.
        } catch (FileSystemException e) {
            // A read-only volume, such as a shadow copy, has nothing to sync.
            if (!Files.getFileStore(path).isReadOnly()) {
                throw e instanceof AccessDeniedException ? FileFailure.ofSync(path, e) : e;
            }
        }
    }

    @Override
    public boolean fsyncCoversMappings() {
        return isMappingSynced;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Where an fsync does not cover mmap writes, the mapping is synced first. On macOS that
     * sends its pages to the disk, and the channel's sync then flushes the disk's cache.
     *
     * <p>Where an fsync covers mmap writes, the kernel write-protects each mapped page before
     * writing it, and waits for every processor that runs a thread of this process (a TLB
     * shootdown). A single busy thread makes a large fsync many times slower. So a large range is
     * first removed from the page tables in one step. Its pages stay in the page cache and are
     * mapped again on access.
     */
    @Override
    public void fsync(MemorySegment stored) throws IOException {
        if (!isMappingSynced) {
            fsyncMapping(stored);
        } else if (stored.byteSize() >= UNLOAD_BYTES_MIN) {
            unload(stored);
        }
        fsync();
    }

    @Override
    public void unload(MemorySegment mapping) {
        try {
            mapping.unload();
        } catch (Exception e) {
            // Locked pages cause an undeclared exception. They just stay mapped.
        }
    }

    @Override
    public void fsyncFirst(MemorySegment mapping, long bytes) throws IOException {
        MemorySegment first = mapping.asSlice(0, bytes);
        if (isMappingSynced) {
            fsyncMapping(first);
        } else {
            fsync(first);
        }
    }

    private void fsyncMapping(MemorySegment stored) throws IOException {
        try {
            try {
                stored.force();
            } catch (UncheckedIOException e) {
                throw new IOException("cannot sync " + name + " to disk", e);
            }
        } catch (OutOfMemoryError e) {
            throw UNREPORTED;
        }
    }

    @Override
    public MemorySegment map(long bytes, boolean writable, Arena arena) throws IOException {
        long size = channel.size();
        if (bytes > size) {
            // FileChannel would grow the file, without reserving the space.
            throw new IllegalArgumentException(
                    name + " has " + size + " bytes, cannot map " + bytes);
        }
        try {
            return channel.map(writable ? MapMode.READ_WRITE : MapMode.READ_ONLY, 0, bytes, arena);
        } catch (IOException e) {
            throw FileFailure.ofMap(identity == null ? name : identity.path().toString(), e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private static MemorySegment zeros() {
        MemorySegment known = zeros;
        if (known == null) {
            known = Arena.ofAuto().allocate(FOLIO_BYTES).asReadOnly();
            zeros = known;
        }
        return known;
    }
}
