package dev.logkv.build.standin;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A file channel wrapper for {@link StandInProvider}. It tracks which files are open or mapped, and
 * can simulate a full disk.
 */
final class StandInChannel extends FileChannel {

    private record Use(Object fileKey, boolean isMapping, BooleanSupplier lasts) {}

    private static final Set<Use> USES = ConcurrentHashMap.newKeySet();

    /** The number of effective fsyncs, by file key. */
    static final Map<Object, Long> FSYNCS = new ConcurrentHashMap<>();

    private static final boolean IS_WINDOWS = StandIn.current() == StandIn.WINDOWS;

    private final FileChannel real;
    private final Object fileKey;
    private final boolean isWritable;

    /** Set after the descriptor is closed, so that no descriptor is ever unregistered. */
    private volatile boolean isReleased;

    StandInChannel(FileChannel real, Object fileKey, boolean isWritable) {
        this.isWritable = isWritable;
        this.real = real;
        this.fileKey = fileKey;
        addHandle(fileKey, () -> !isReleased);
    }

    /** Registers a handle of {@code java.nio.file}, which permits deletions and renames. */
    static void addHandle(Object fileKey, BooleanSupplier lasts) {
        USES.removeIf(use -> !use.lasts.getAsBoolean());
        USES.add(new Use(fileKey, false, lasts));
    }

    static long handles(Object fileKey) {
        return usesOf(fileKey).filter(use -> !use.isMapping).count();
    }

    static boolean isMapped(Object fileKey) {
        return usesOf(fileKey).anyMatch(Use::isMapping);
    }

    static boolean isOpenOrMapped(Object fileKey) {
        return usesOf(fileKey).findAny().isPresent();
    }

    private static Stream<Use> usesOf(Object fileKey) {
        return USES.stream().filter(use -> use.fileKey.equals(fileKey) && use.lasts.getAsBoolean());
    }

    @Override
    public MemorySegment map(MapMode mode, long offset, long bytes, Arena arena)
            throws IOException {
        MemorySegment mapping = real.map(mode, offset, bytes, arena);
        if (bytes > 0) {
            USES.add(new Use(fileKey, true, arena.scope()::isAlive));
        }
        return mapping;
    }

    @Override
    public int write(ByteBuffer source, long offset) throws IOException {
        if (offset + source.remaining() > size()) {
            StandIn.checkSpace();
        }
        return real.write(source, offset);
    }

    @Override
    public FileChannel truncate(long bytes) throws IOException {
        if (IS_WINDOWS && bytes < size() && isMapped(fileKey)) {
            throw new IOException(
                    "The requested operation cannot be performed on a file with a user-mapped"
                            + " section open");
        }
        real.truncate(bytes);
        return this;
    }

    @Override
    public FileChannel position(long offset) throws IOException {
        real.position(offset);
        return this;
    }

    @Override
    protected void implCloseChannel() throws IOException {
        try {
            real.close();
        } finally {
            isReleased = true;
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return real.read(target);
    }

    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
        return real.read(target, offset);
    }

    @Override
    public long read(ByteBuffer[] targets, int from, int count) throws IOException {
        return real.read(targets, from, count);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return real.write(source);
    }

    @Override
    public long write(ByteBuffer[] sources, int from, int count) throws IOException {
        return real.write(sources, from, count);
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public long size() throws IOException {
        return real.size();
    }

    @Override
    public void force(boolean metadata) throws IOException {
        if (isWritable || !IS_WINDOWS) {
            real.force(metadata);
            FSYNCS.merge(fileKey, 1L, Long::sum);
        }
    }

    @Override
    public long transferTo(long offset, long bytes, WritableByteChannel target) throws IOException {
        return real.transferTo(offset, bytes, target);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long offset, long bytes)
            throws IOException {
        return real.transferFrom(source, offset, bytes);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long offset, long bytes) throws IOException {
        return real.map(mode, offset, bytes);
    }

    @Override
    public FileLock lock(long offset, long bytes, boolean shared) throws IOException {
        return real.lock(offset, bytes, shared);
    }

    @Override
    public FileLock tryLock(long offset, long bytes, boolean shared) throws IOException {
        return real.tryLock(offset, bytes, shared);
    }
}
