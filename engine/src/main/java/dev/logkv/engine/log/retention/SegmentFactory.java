package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates and recycles log segment files. Before its first use, a file has its full length, is
 * mapped, and is durable under its final name. So an mmap write cannot lose its file in a crash, or
 * run out of space on a file system that writes in place. A segment shorter than its header states
 * is corrupt.
 *
 * <p>A new file is filled with zeros. For synced writes the zeros are fsynced in advance, or the
 * first write would have to wait for that. Otherwise only the length is fsynced, which is cheap,
 * and the zeros go to the page cache. That reserves their space, and in a fast-growing log records
 * overwrite them before write-back.
 *
 * <p>Recycling a flushed segment's file saves the zero fill, the block allocation and the deletion.
 * Its header is replaced with a marker. The stale records remain, and checksums distinguish them
 * from new ones. The file is deleted instead if a copy of the store has a hard link to it, or while
 * another process is reading the store.
 *
 * <p>Not thread-safe; engine threads only.
 */
public final class SegmentFactory {

    /** Capacity of a segment that exists only so that its predecessor can be sealed. */
    private static final long SEAL_BYTES = SegmentHeader.BYTES + RecordFormat.HEADER_BYTES;

    /** Space is allocated in chunks of this size, so that progress can be reported. */
    private static final long PIECE_BYTES = StoreFile.CALL_BYTES;

    /**
     * The progress reported during recycling, which is usually quick and has no measurable steps.
     */
    private static final double RECYCLING = 0.5;

    private final Directory directory;
    private final long freeSpaceFloor;
    private final FinishedSegments finished;

    /** See {@link #progress()}. */
    private volatile double progress;

    /**
     * @param freeSpaceFloor bytes of disk space to leave free for other programs
     * @param finished supplies files to recycle
     */
    public SegmentFactory(Directory directory, long freeSpaceFloor, FinishedSegments finished) {
        this.directory = directory;
        this.freeSpaceFloor = freeSpaceFloor;
        this.finished = finished;
    }

    /**
     * Creates a blank segment, replacing any file with the same number. A recycled one may be
     * larger than requested.
     *
     * @param left bytes of disk space that must remain free
     * @param filled whether to fsync the zeros
     * @throws LogKVException.OutOfSpace if there is not enough space; no file is left behind
     */
    public BlankSegment create(long number, long capacity, long left, boolean filled)
            throws IOException {
        progress = 0;
        BlankSegment recycled =
                finished.spareBytes() >= capacity ? recycleSpare(number, left) : null;
        if (recycled != null) {
            return recycled;
        }
        finished.deleteSpare();
        finished.makeRoom(capacity + left);
        return create(number, capacity, left, filled, bytes -> {});
    }

    private @Nullable BlankSegment recycleSpare(long number, long left) throws IOException {
        FinishedSegments.Finished spare =
                directory.freeBytes() < left ? null : finished.takeSpare();
        if (spare == null) {
            return null;
        }
        try (Directory.Exclusion alone = directory.exclude()) {
            // Another process may be reading it, or it may have been hard-linked in the meantime.
            if (alone == null || directory.links(spare.name()) > 1) {
                directory.discard(spare.name());
                return null;
            }
            return recycle(spare, number);
        } catch (IOException e) {
            finished.restoreSpare(spare, e);
            throw e;
        }
    }

    /**
     * Creates a blank segment with room for only a mark (an empty record), ignoring the free-space
     * floor. This allows the previous segment to be sealed and flushed, which reclaims space. A
     * write needs yet another segment, so it still fails below the floor.
     */
    public BlankSegment createForFlush(long number) throws IOException {
        return create(number, SEAL_BYTES, 0, true, bytes -> {});
    }

    /** Creates the first segment of a new store. Its header is durable when this returns. */
    public Segment createFirst(SegmentHeader header) throws IOException {
        BlankSegment blank =
                create(header.number(), header.capacity(), freeSpaceFloor, true, header::write);
        return Segment.start(blank, header);
    }

    /**
     * Writes the first segment of a store that already has tables. It has room for only a mark, so
     * writes go to the next segment. The content is durable when this returns; the caller syncs the
     * directory.
     */
    public static void writeFirst(
            Directory directory, LogAnchor start, UUID storeId, long nowMillis) throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[(int) SEAL_BYTES]);
        SegmentHeader header = start.header(storeId, nowMillis, SEAL_BYTES);
        header.write(bytes);
        try (StoreFile file = directory.create(SegmentFiles.name(header.number()))) {
            file.write(0, bytes);
            file.fsync();
        }
    }

    /** Closes and deletes a blank segment that is no longer needed. */
    public void delete(BlankSegment blank) throws IOException {
        blank.close();
        directory.delete(SegmentFiles.name(blank.number()));
    }

    /**
     * Returns the progress of {@link #create}, from 0 to 1. It advances as space is allocated. If
     * the zeros are fsynced, that counts as the second half. Recycling reports 0.5. May be called
     * on any thread.
     */
    public double progress() {
        return progress;
    }

    /** Returns the free disk space in bytes. */
    public long freeBytes() throws IOException {
        return directory.freeBytes();
    }

    private BlankSegment create(
            long number, long capacity, long left, boolean filled, Consumer<MemorySegment> header)
            throws IOException {
        long free = directory.freeBytes();
        if (free - capacity < left) {
            throw outOfSpace(free, capacity, left, null);
        }
        String unfinished = SegmentFiles.unfinishedName(number);
        // A failed attempt may have left the temporary file.
        directory.deleteIfPresent(unfinished);
        String name = unfinished;
        StoreFile file = createFile(name, capacity);
        Arena arena = directory.newArena();
        try {
            if (filled) {
                allocate(file, capacity, true);
            } else {
                file.extend(capacity);
            }
            MemorySegment bytes = file.map(capacity, true, arena);
            header.accept(bytes);
            file.fsync(bytes.asSlice(0, SegmentHeader.BYTES));
            directory.rename(unfinished, SegmentFiles.name(number));
            name = SegmentFiles.name(number);
            directory.sync();
            if (!filled) {
                allocate(file, capacity, false);
            }
            return new BlankSegment(number, file, bytes, arena);
        } catch (Throwable failure) {
            discard(file, arena, name, failure);
            throwIfFull(failure, capacity);
            throw failure;
        }
    }

    /**
     * Recycles a file as a blank segment. The marker is made durable before the rename; otherwise a
     * power failure could leave the old segment's intact header under the new name.
     */
    private BlankSegment recycle(FinishedSegments.Finished kept, long number) throws IOException {
        progress = RECYCLING;
        String name = kept.name();
        StoreFile file = directory.open(name);
        Arena arena = directory.newArena();
        try {
            MemorySegment bytes = file.map(kept.bytes(), true, arena);
            writeRecycled(file, number);
            file.fsyncFirst(bytes, SegmentHeader.BYTES);
            directory.rename(name, SegmentFiles.name(number));
            name = SegmentFiles.name(number);
            directory.sync();
            return new BlankSegment(number, file, bytes, arena);
        } catch (Throwable failure) {
            discard(file, arena, name, failure);
            throwIfFull(failure, kept.bytes());
            throw failure;
        }
    }

    private StoreFile createFile(String name, long capacity) throws IOException {
        try {
            return directory.create(name);
        } catch (IOException e) {
            throwIfFull(e, capacity);
            throw e;
        }
    }

    /**
     * Throws {@link LogKVException.OutOfSpace} if a failure means that the disk is full. Any file
     * operation can fail that way, regardless of the reported free space.
     */
    private void throwIfFull(Throwable failure, long capacity) throws IOException {
        if (failure instanceof IOException e && FullDevice.isReasonOf(e)) {
            throw outOfSpace(directory.freeBytes(), capacity, 0, e);
        }
    }

    /**
     * Replaces a file's header with the marker of a recycled file. It uses a write call instead of
     * the mapping, because the page may have been evicted from the page cache.
     */
    private static void writeRecycled(StoreFile file, long number) throws IOException {
        MemorySegment begin =
                MemorySegment.ofArray(new byte[SegmentHeader.BYTES + RecordFormat.HEADER_BYTES]);
        SegmentHeader.writeRecycled(begin, number);
        file.write(0, begin);
    }

    private void allocate(StoreFile file, long capacity, boolean grows) throws IOException {
        try {
            for (long from = 0; from < capacity; ) {
                long to = Math.min(from + PIECE_BYTES, capacity);
                file.allocate(from, to);
                from = to;
                progress = (double) to / (grows ? 2 * capacity : capacity);
            }
        } catch (IOException e) {
            // Check the free space, because the caller may not recognize a localized error message.
            long free = directory.freeBytes();
            long missing = grows ? capacity - file.size() : capacity;
            if (free < missing) {
                throw outOfSpace(free, capacity, 0, e);
            }
            throw e;
        }
    }

    private LogKVException.OutOfSpace outOfSpace(
            long free, long capacity, long left, @Nullable IOException cause) {
        boolean isFloor = left == freeSpaceFloor && left > 0;
        return new LogKVException.OutOfSpace(
                String.format(
                        Locale.ROOT,
                        "%,d bytes are free in %s, but the store needs %,d to continue%s; delete"
                                + " some entries or free some disk space",
                        free,
                        directory.path(),
                        capacity + left,
                        isFloor
                                ? String.format(
                                        Locale.ROOT,
                                        " (including the free-space floor of %,d)",
                                        left)
                                : ""),
                cause);
    }

    /**
     * Deletes a partly created segment, even if it has its final name. After a failed directory
     * sync, that name cannot be relied on to become durable.
     */
    private void discard(StoreFile file, Arena arena, String name, Throwable failure) {
        Cleanup.after(failure, arena::close);
        Cleanup.after(failure, file::close);
        Cleanup.after(failure, () -> directory.deleteIfPresent(name));
    }
}
