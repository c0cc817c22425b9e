package dev.logkv.tests.cost;

import static java.util.Objects.requireNonNull;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileStamp;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.fs.UninterruptibleOutput;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Method;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A simulated disk that counts the system calls that the real file system makes on Linux, and the
 * bytes that {@linkplain DirtyPages writeback} sends to the disk. The file system's own journal is
 * not counted. Not thread-safe.
 */
final class MeteredDisk implements AutoCloseable {

    /**
     * The work that a disk has done.
     *
     * @param fsyncs those of files and directories, and synchronous write calls
     */
    record Work(long writeCalls, long fsyncs, long writtenBytes) {

        Work minus(Work earlier) {
            return new Work(
                    writeCalls - earlier.writeCalls,
                    fsyncs - earlier.fsyncs,
                    writtenBytes - earlier.writtenBytes);
        }
    }

    /** Large enough that no segment or compaction is limited by the free space. */
    private static final long CAPACITY_BYTES = 1L << 40;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final Map<FileStamp, DirtyPages> files = new HashMap<>();
    private final InstantSource clock;
    private long writeCalls;
    private long fsyncs;
    private boolean isNetworkMount;

    MeteredDisk(InstantSource clock) {
        this.clock = clock;
        fs.useOneThread();
        fs.limit(CAPACITY_BYTES);
    }

    FileSystem fileSystem() {
        return Interception.of(
                FileSystem.class,
                (ignored, method, arguments) -> {
                    Object result = Interception.call(fs, method, arguments);
                    return result instanceof Directory directory ? metered(directory) : result;
                });
    }

    /**
     * Makes the disk offer no unsynced write calls, as a real directory does on a network mount.
     */
    void beNetworkMount() {
        isNetworkMount = true;
    }

    /** Returns the number of write calls and fsyncs so far. */
    long calls() {
        return writeCalls + fsyncs;
    }

    /** Writes back all dirty pages, as the kernel eventually does, and returns the work so far. */
    Work settle() {
        long writtenBytes = 0;
        for (DirtyPages pages : files.values()) {
            pages.findMappedWrites(0, Long.MAX_VALUE);
            pages.writeBack();
            writtenBytes += pages.writtenBytes();
        }
        return new Work(writeCalls, fsyncs, writtenBytes);
    }

    /** Returns the total length of the files. */
    long usedBytes() {
        return CAPACITY_BYTES - fs.freeBytes();
    }

    @Override
    public void close() {
        files.values().forEach(DirtyPages::unwatch);
        fs.assertNothingLeaked();
        fs.close();
    }

    private Directory metered(Directory directory) {
        return Interception.of(
                Directory.class,
                (ignored, method, arguments) -> call(directory, method, arguments));
    }

    private @Nullable Object call(Directory directory, Method method, Object[] arguments)
            throws Throwable {
        switch (method.getName()) {
            case "sync" -> fsyncs++;
            case "openOutput" -> {
                if (isNetworkMount && !(boolean) arguments[1]) {
                    return null;
                }
            }
            case "delete", "deleteIfPresent", "discard" ->
                    discard(directory.stamp((String) arguments[0]));
            case "rename" -> discard(directory.stamp((String) arguments[1]));
            default -> {}
        }
        Object result = Interception.call(directory, method, arguments);
        return switch (result) {
            case StoreFile file -> metered(file, pages(directory, file.name()));
            case UninterruptibleOutput output ->
                    metered(
                            output,
                            pages(directory, (String) arguments[0]),
                            (boolean) arguments[1]);
            case null, default -> result;
        };
    }

    private void discard(@Nullable FileStamp file) {
        if (file != null) {
            requireNonNull(files.get(file)).discard();
        }
    }

    private DirtyPages pages(Directory directory, String name) throws IOException {
        return files.computeIfAbsent(
                requireNonNull(directory.stamp(name)), ignored -> new DirtyPages(clock));
    }

    private StoreFile metered(StoreFile file, DirtyPages pages) {
        return Interception.of(
                StoreFile.class,
                (ignored, method, arguments) -> {
                    Object result = Interception.call(file, method, arguments);
                    count(file, pages, method.getName(), arguments);
                    return result;
                });
    }

    private void count(StoreFile file, DirtyPages pages, String call, Object @Nullable [] arguments)
            throws IOException {
        Object[] given = arguments == null ? new Object[0] : arguments;
        switch (call) {
            case "write" -> write(pages, (long) given[0], ((MemorySegment) given[1]).byteSize());
            case "extend" -> write(pages, (long) given[0] - 1, 1);
            case "allocate", "clear" -> zero(pages, (long) given[0], (long) given[1]);
            case "fsync" -> fsync(pages, given.length == 0 ? null : (MemorySegment) given[0]);
            case "fsyncFirst" -> fsyncRange(pages, 0, (long) given[1]);
            case "map" -> {
                if ((boolean) given[1]) {
                    pages.watch(file, (long) given[0]);
                }
            }
            case "close", "name", "isCurrent", "size", "read", "fsyncCoversMappings", "unload" -> {}
            default -> throw new AssertionError("the cost of StoreFile." + call + " is unknown");
        }
    }

    private UninterruptibleOutput metered(
            UninterruptibleOutput output, DirtyPages pages, boolean isSynced) {
        return new UninterruptibleOutput() {
            @Override
            public void write(long offset, byte[] bytes, int from, int count) throws IOException {
                output.write(offset, bytes, from, count);
                MeteredDisk.this.write(pages, offset, count);
                if (isSynced) {
                    fsyncRange(pages, offset, offset + count);
                }
            }

            @Override
            public void close() throws IOException {
                output.close();
            }
        };
    }

    private void write(DirtyPages pages, long offset, long bytes) {
        writeCalls++;
        pages.dirty(offset, offset + bytes);
    }

    /** The real file makes one write call for each folio. */
    private void zero(DirtyPages pages, long from, long to) {
        writeCalls += Math.ceilDiv(to, StoreFile.FOLIO_BYTES) - from / StoreFile.FOLIO_BYTES;
        pages.dirty(from, to);
    }

    /**
     * @param changed covers all writes through the mapping since the last fsync, so only this part
     *     is compared; null if that is unknown
     */
    private void fsync(DirtyPages pages, @Nullable MemorySegment changed) {
        fsyncs++;
        long from = changed == null ? 0 : pages.offsetOf(changed);
        pages.findMappedWrites(from, changed == null ? Long.MAX_VALUE : from + changed.byteSize());
        pages.writeBack();
    }

    private void fsyncRange(DirtyPages pages, long from, long to) {
        fsyncs++;
        pages.findMappedWrites(from, to);
        pages.writeBack(from, to);
    }
}
