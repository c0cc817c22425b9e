package dev.logkv.engine.fs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import org.jspecify.annotations.Nullable;

/** An open file on disk. */
final class DiskFile implements StoreFile {

    /**
     * Most bytes on the heap in one system call. The JDK copies them through a direct buffer of the
     * size of the call, which it keeps for the thread.
     */
    private static final int HEAP_CALL_BYTES_MAX = 1 << 20;

    /** What is less is forced as it is mapped. */
    private static final long UNLOAD_BYTES_MIN = 128 << 10;

    /**
     * On Linux a force of the channel writes every page that is dirty, whoever made it so. Other
     * systems promise nothing for what was stored through a mapping, and neither does {@link
     * FileChannel#force}: macOS is asked for F_FULLFSYNC, Windows for FlushFileBuffers.
     */
    static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

    /** Allocated when a file is, for whoever only reads does not need them. */
    private static final class Zeros {
        static final MemorySegment BYTES = Arena.global().allocate(CALL_BYTES).asReadOnly();
    }

    private final String name;
    private final FileChannel channel;
    private final boolean isMappingForced;

    /** Null for a file without a name. */
    private final @Nullable FileIdentity identity;

    DiskFile(String name, FileChannel channel) {
        this(name, channel, IS_LINUX);
    }

    /**
     * @param isMappingForced whether a force of the channel covers what was stored through mappings
     */
    DiskFile(String name, FileChannel channel, boolean isMappingForced) {
        this(name, channel, isMappingForced, null);
    }

    DiskFile(FileIdentity identity, FileChannel channel) {
        this(String.valueOf(identity.path().getFileName()), channel, IS_LINUX, identity);
    }

    private DiskFile(
            String name,
            FileChannel channel,
            boolean isMappingForced,
            @Nullable FileIdentity identity) {
        this.identity = identity;
        this.name = name;
        this.channel = channel;
        this.isMappingForced = isMappingForced;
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
     * <p>Writes zeros: to set the length alone would leave a sparse file, and a full device would
     * then fault in the middle of a mapped store.
     */
    @Override
    public void allocate(long from, long to) throws IOException {
        for (long offset = from; offset < to; ) {
            long count = Math.min(CALL_BYTES, to - offset);
            write(offset, Zeros.BYTES.asSlice(0, count));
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
            write(bytes - 1, Zeros.BYTES.asSlice(0, 1));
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
    public void force() throws IOException {
        channel.force(false);
    }

    @Override
    public boolean forcesStores() {
        return isMappingForced;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Where the channel does not do it, the mapping is forced first. On macOS that brings its
     * pages to the device, and the channel then has the device empty its own cache.
     *
     * <p>Where the channel does it, the kernel makes each page read-only before it writes it, in
     * the page tables of all processors, and waits for every one that runs a thread of this
     * process: with one busy thread beside it, to force 64 MiB takes ten times as long. What is in
     * no page table needs none of that, so the pages are taken out of them first, all at once. They
     * stay in the page cache, and come back when they are touched.
     */
    @Override
    public void force(MemorySegment stored) throws IOException {
        if (!isMappingForced) {
            forceMapping(stored);
        } else if (stored.byteSize() >= UNLOAD_BYTES_MIN) {
            unload(stored);
        }
        force();
    }

    @Override
    public void unload(MemorySegment mapping) {
        try {
            mapping.unload();
        } catch (Exception e) { // declared by nobody, but thrown: of pages that are locked
            // they stay where they are
        }
    }

    @Override
    public void forceFirst(MemorySegment mapping, long bytes) throws IOException {
        MemorySegment first = mapping.asSlice(0, bytes);
        if (isMappingForced) {
            forceMapping(first);
        } else {
            force(first);
        }
    }

    private void forceMapping(MemorySegment stored) throws IOException {
        try {
            stored.force();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot sync " + name + " to the device", e);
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
        return channel.map(writable ? MapMode.READ_WRITE : MapMode.READ_ONLY, 0, bytes, arena);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
