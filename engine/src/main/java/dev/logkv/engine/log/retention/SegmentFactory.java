package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FullDevice;
import dev.logkv.engine.fs.StoreFile;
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
 * Makes segment files: full length, mapped, and durable under their names before anybody uses them.
 * So a mapped store cannot lose its file, nor run out of space where the file system writes in
 * place, and a segment that is shorter than its header says was damaged by somebody.
 *
 * <p>A new file is filled with zeros. Where writers wait for the device these are forced, because
 * the first of them would wait for that. Where they do not, only the length is, which costs next to
 * nothing, and the zeros are written into the page cache: that reserves their space, and in a log
 * that grows fast the records replace them before the device ever sees them.
 *
 * <p>A file whose segment is not part of the log any more saves that, the search for free blocks,
 * and the deletion: one such is kept to be recycled. What it holds stays in it, after a few bytes
 * that say that it has no header yet; checksums tell old records from new ones. A file that a copy
 * of the store has too, by a hard link, is deleted instead, and stays in the copy. So it is while
 * another process reads the store.
 *
 * <p>Engine threads only, one at a time.
 */
public final class SegmentFactory {

    /** Capacity of a segment that only seals the one before it. */
    private static final long SEAL_BYTES = SegmentHeader.BYTES + RecordFormat.HEADER_BYTES;

    /** Space is reserved in such pieces, so that it is known how far that is. */
    private static final long PIECE_BYTES = StoreFile.CALL_BYTES;

    /** How far recycling is as long as it goes on: it seldom takes long, and has no parts. */
    private static final double RECYCLING = 0.5;

    private final Directory directory;
    private final long freeSpaceFloor;
    private final FinishedSegments finished;

    /** See {@link #progress()}. */
    private volatile double progress;

    /**
     * @param freeSpaceFloor bytes on the device that stay free for others
     * @param finished has a file that can be recycled, now and then
     */
    public SegmentFactory(Directory directory, long freeSpaceFloor, FinishedSegments finished) {
        this.directory = directory;
        this.freeSpaceFloor = freeSpaceFloor;
        this.finished = finished;
    }

    /**
     * Makes a blank segment, in place of one of the same number. One that is recycled may be longer
     * than is asked for.
     *
     * @param left how many bytes it leaves free on the device
     * @param filled whether its zeros are to be on the device
     * @throws LogKVException.OutOfSpace if there is no room for it; nothing is left behind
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
            // Another process may be reading it, or a copy of the store may have it since.
            if (alone == null || directory.links(spare.name()) > 1) {
                directory.delete(spare.name());
                return null;
            }
            return recycle(spare, number);
        } catch (IOException e) {
            finished.takeBack(spare, e);
            throw e;
        }
    }

    /**
     * Makes a blank segment that has room for nothing but a mark, below the free-space floor if
     * need be: for the one before it to be sealed and flushed, which gives space back. Whoever
     * writes needs another one, and is refused below the floor.
     */
    public BlankSegment createForFlush(long number) throws IOException {
        return create(number, SEAL_BYTES, 0, true, bytes -> {});
    }

    /** Makes the first segment of a new store. Its header is durable when this returns. */
    public Segment createFirst(SegmentHeader header) throws IOException {
        BlankSegment blank =
                create(header.number(), header.capacity(), freeSpaceFloor, true, header::write);
        return Segment.start(blank, header);
    }

    /**
     * Writes the first segment of a store that has tables already, with room for nothing but a
     * mark: its log begins with the next one. All but its name is durable when this returns.
     */
    public static void writeFirst(
            Directory directory, LogAnchor start, UUID storeId, long nowMillis) throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[(int) SEAL_BYTES]);
        SegmentHeader header = start.header(storeId, nowMillis, SEAL_BYTES);
        header.write(bytes);
        try (StoreFile file = directory.create(SegmentFiles.name(header.number()))) {
            file.write(0, bytes);
            file.force();
        }
    }

    /** Deletes a blank segment that is not wanted any more. */
    public void delete(BlankSegment blank) throws IOException {
        blank.close();
        directory.delete(SegmentFiles.name(blank.number()));
    }

    /**
     * Returns how far {@link #create} is, from 0 to 1. It is counted while space is reserved, and
     * where zeros are forced after that, these are the second half. A file that is recycled counts
     * as half done until it is. Any thread.
     */
    public double progress() {
        return progress;
    }

    /** Returns how many bytes are free on the device. */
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
        // One may be left from an attempt that failed.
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
            file.force(bytes.asSlice(0, SegmentHeader.BYTES));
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
     * Makes a blank segment of a file that was another one. That it is none any more is durable
     * before its name is: else a loss of power could leave a whole header of another segment.
     */
    private BlankSegment recycle(FinishedSegments.Finished kept, long number) throws IOException {
        progress = RECYCLING;
        String name = kept.name();
        StoreFile file = directory.open(name);
        Arena arena = directory.newArena();
        try {
            MemorySegment bytes = file.map(kept.bytes(), true, arena);
            writeRecycled(file, number);
            file.forceFirst(bytes, SegmentHeader.BYTES);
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

    /** Any call may want new space of a full device, whatever it counts as free. */
    private void throwIfFull(Throwable failure, long capacity) throws IOException {
        if (failure instanceof IOException e && FullDevice.isReasonOf(e)) {
            throw outOfSpace(directory.freeBytes(), capacity, 0, e);
        }
    }

    /** By a call: the page may not be in memory any more. */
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
            // The operating system's message, which the caller looks at, may be in any language.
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
                        "%,d bytes are free in %s, and the store needs %,d to go on%s: delete some"
                                + " of its entries, or free some space on the device",
                        free,
                        directory.path(),
                        capacity + left,
                        isFloor ? String.format(Locale.ROOT, ", with a floor of %,d", left) : ""),
                cause);
    }

    /**
     * Deletes what was made, under its last name too: a directory whose sync has failed may forget
     * that name, and must not be asked to keep it.
     */
    private void discard(StoreFile file, Arena arena, String name, Throwable failure) {
        Cleanup.after(failure, arena::close);
        Cleanup.after(failure, file::close);
        Cleanup.after(failure, () -> directory.deleteIfPresent(name));
    }
}
