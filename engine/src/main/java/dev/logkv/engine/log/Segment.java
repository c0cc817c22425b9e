package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.fs.SyncedOutput;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log, mapped, with the place where the next record goes.
 *
 * <p>Appends are for whoever holds the store's write lock. What was appended never changes again,
 * so that readers need no lock once they know that it is there.
 */
public final class Segment {

    private static final VarHandle USED_BYTES;

    static {
        try {
            USED_BYTES =
                    MethodHandles.lookup().findVarHandle(Segment.class, "usedBytes", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final SegmentHeader header;
    private final StoreFile file;
    private final MemorySegment bytes;
    private final Arena arena;

    // Of the header, for every append.
    private final long seed;
    private final long basePosition;
    private final long firstSequence;
    private final long createdMillis;

    private final PrefaultGuard prefaultGuard;

    /** What {@link #prefaultGuard} leaves to the writer. */
    private long takenBytes;

    /** Where the next record goes. Written under the write lock, read by statistics at any time. */
    private long usedBytes;

    private int lastChecksum;
    private long lastTimeDelta;

    /** Whether something is left after the end that could pass for records. */
    private boolean isSpoiled;

    /**
     * What a lone writer writes to, see {@link #writeSynced}. Opened under the write lock after a
     * force of this segment, and closed when nobody writes here any more. Guarded by this where it
     * changes.
     */
    private @Nullable SyncedOutput synced;

    /** Whether that was opened, or is not to be had. Guarded by this. */
    private boolean isSyncedTried;

    /** Whether all of this segment is durable, here or in tables. Guarded by this. */
    private boolean isAllDurable;

    /** How much was there when it was last forced, by this object. Guarded by this. */
    private long forcedBytes;

    /** Why it could not be forced, once. Guarded by this. */
    private @Nullable Throwable forceFailure;

    private Segment(
            SegmentHeader header,
            StoreFile file,
            MemorySegment bytes,
            Arena arena,
            PrefaultGuard prefaultGuard,
            long usedBytes,
            int lastChecksum,
            long lastTimeDelta) {
        this.header = header;
        this.file = file;
        this.bytes = bytes;
        this.arena = arena;
        this.seed = header.seed();
        this.basePosition = header.basePosition();
        this.firstSequence = header.firstSequence();
        this.createdMillis = header.createdMillis();
        this.usedBytes = usedBytes;
        this.prefaultGuard = prefaultGuard;
        this.takenBytes = usedBytes;
        this.lastChecksum = lastChecksum;
        this.lastTimeDelta = lastTimeDelta;
    }

    /** Starts a blank segment: stores its header, which becomes durable with the first sync. */
    public static Segment start(BlankSegment blank, SegmentHeader header) {
        header.write(blank.bytes());
        MappedReads.settle();
        int checksum = SegmentHeader.checksum(blank.bytes());
        return new Segment(
                header,
                blank.file(),
                blank.bytes(),
                blank.arena(),
                blank.prefaultGuard(),
                SegmentHeader.BYTES,
                checksum,
                0);
    }

    /** Takes over a segment whose records a scanner has read to their end. */
    public static Segment resume(
            SegmentHeader header,
            StoreFile file,
            MemorySegment bytes,
            Arena arena,
            RecordScanner scanned) {
        return new Segment(
                header,
                file,
                bytes,
                arena,
                new PrefaultGuard(scanned.end()),
                scanned.end(),
                scanned.lastChecksum(),
                scanned.lastTimeDelta());
    }

    /** Takes over where a scanner is that has read on since. */
    public void follow(RecordScanner scanned) {
        lastChecksum = scanned.lastChecksum();
        lastTimeDelta = scanned.lastTimeDelta();
        USED_BYTES.setRelease(this, scanned.end());
    }

    public SegmentHeader header() {
        return header;
    }

    /** Returns the name of the file. */
    public String name() {
        return SegmentFiles.name(header.number());
    }

    /**
     * Returns the whole file, mapped. Access after {@link #close} throws {@link
     * IllegalStateException}.
     */
    public MemorySegment bytes() {
        return bytes;
    }

    /** Returns what owns the mapping. */
    public Arena arena() {
        return arena;
    }

    /** Returns the length of the file in bytes. */
    public long capacity() {
        return bytes.byteSize();
    }

    /** Returns where the last record ends. */
    public long usedBytes() {
        return (long) USED_BYTES.getOpaque(this);
    }

    int lastChecksum() {
        return lastChecksum;
    }

    /** Returns the log position of the end of the last record. */
    public long endPosition() {
        return basePosition + usedBytes;
    }

    /** Returns when the last record was appended, or the segment created if it has none. */
    long lastMillis() {
        return createdMillis + lastTimeDelta;
    }

    /** Returns whether a record at the end can say that the log is durable up to a position. */
    boolean isInReach(long durablePosition) {
        return endPosition() - durablePosition < RecordFormat.DELTA_MAX;
    }

    /**
     * Returns whether a record fits, its numbers too, and may be written here: see {@link
     * #takeBack}.
     */
    boolean hasRoom(long recordBytes, long sequence, long nowMillis) {
        return !isSpoiled
                && usedBytes + recordBytes <= capacity()
                && sequence - firstSequence <= RecordFormat.DELTA_MAX
                && nowMillis - createdMillis <= RecordFormat.DELTA_MAX;
    }

    /**
     * Appends the record that the encoder holds and returns where it begins.
     *
     * <p>The time of a record is never before that of the record in front of it, whatever the clock
     * says.
     *
     * @param target the mapping, or a buffer that is written to the file later; with room for
     *     {@link RecordFormat#HEADER_BYTES} zeros more, as far as the segment has it
     * @param targetOffset where in the target
     * @param durablePosition log position up to which the log is known durable
     * @throws InternalError if a page of the mapping cannot be stored to; the segment is as it was
     */
    long append(
            RecordEncoder record,
            MemorySegment target,
            long targetOffset,
            long sequence,
            long nowMillis,
            long durablePosition) {
        long offset = usedBytes;
        lastTimeDelta = Math.max(lastTimeDelta, nowMillis - createdMillis);
        long distance = basePosition + offset - durablePosition;
        long length = record.recordBytes();
        int markBytes = endMarkBytes(offset + length);
        if (offset + length + markBytes > takenBytes) {
            takenBytes = prefaultGuard.take(offset + length + markBytes);
        }
        boolean isMapped = target == bytes;
        if (isMapped) {
            claim(bytes, offset, offset + length + markBytes);
        }
        int checksum;
        try {
            // Before the record: it is never there without the mark that the log ends after it.
            markEnd(target, targetOffset + length, markBytes);
            checksum =
                    record.copyTo(
                            target,
                            targetOffset,
                            seed,
                            offset,
                            (int) (sequence - firstSequence),
                            (int) lastTimeDelta,
                            distance < RecordFormat.DELTA_MAX
                                    ? (int) distance
                                    : RecordFormat.DURABLE_UNKNOWN);
            MappedReads.settle();
        } catch (InternalError fault) {
            // A page was written back since its space was taken, and has none again.
            if (isMapped) {
                MappedStores.clear(bytes, offset, offset + length + markBytes);
                checkCleared(bytes.get(Layouts.U32, offset + RecordFormat.LENGTH));
                MappedReads.settle();
            }
            throw fault;
        }
        USED_BYTES.setRelease(this, offset + length);
        lastChecksum = checksum; // with nothing between the two that could fail
        return offset;
    }

    /**
     * Settles what an error has broken off in {@link #append}. A record that is whole counts, for
     * another process may have read it. Of any other one nothing is left.
     *
     * @return the sequence number of the next operation
     * @throws LogKVException.Corruption if the records end too early
     */
    long settle() throws IOException {
        RecordScanner scanner = new RecordScanner(bytes, header, capacity());
        while (scanner.next()) {
            // to the end
        }
        if (scanner.end() < usedBytes) {
            throw new LogKVException.Corruption(name(), scanner.end(), scanner.stop());
        }
        follow(scanner);
        MappedStores.clear(bytes, usedBytes, usedBytes + endMarkBytes(usedBytes));
        return scanner.nextSequence();
    }

    /**
     * Has the file system take the space of all pages that a record is about to be stored to. So it
     * is refused before any of it is there.
     *
     * @param from where the log ends: a zero is there
     * @param to end of what will be stored; nothing after {@code from} counts
     * @throws InternalError if there is no space
     */
    private static void claim(MemorySegment bytes, long from, long to) {
        bytes.set(Layouts.U8, from, (byte) 0);
        for (long at = (from & -MappedStores.PAGE_BYTES) + MappedStores.PAGE_BYTES;
                at < to;
                at += MappedStores.PAGE_BYTES) {
            bytes.set(Layouts.U8, at, (byte) 0);
        }
        MappedReads.settle();
    }

    /**
     * Has pages ready that the writer will store to, as far as there are any. One thread at a time,
     * without a lock. If a page refuses, or nobody writes here any more, this does nothing.
     *
     * @return where to go on
     */
    public long touch(long from, long to) {
        return prefaultGuard.touch(file, bytes, from, to);
    }

    /** See {@link Log#tryRoom}. */
    void tryRoom(long recordBytes) throws IOException {
        long end = usedBytes + recordBytes;
        MappedStores.tryPages(file, usedBytes, end + endMarkBytes(end));
    }

    /**
     * Takes back the last records, of which some may be in the file, whole or in part, or none.
     * Where not all of them can be cleared, for which a full device may have no space either, the
     * log ends before them all the same, because the first is written last. But nothing more is
     * written here then: what is left would come after it.
     *
     * @param end where the record before them ends
     * @param checksum of that record
     * @throws IllegalStateException if the first of them cannot be cleared
     */
    void takeBack(long end, int checksum) throws IOException {
        long to = usedBytes + endMarkBytes(usedBytes);
        MappedStores.clear(bytes, end, to);
        MemorySegment left = MemorySegment.ofArray(new byte[MappedStores.PAGE_BYTES]);
        for (long at = end; at < to; at += MappedStores.PAGE_BYTES) {
            // By a call, which needs no space for a page that was never written.
            long count = file.read(at, left.asSlice(0, Math.min(MappedStores.PAGE_BYTES, to - at)));
            if (at == end) {
                checkCleared(left.get(Layouts.U32, RecordFormat.LENGTH));
            }
            isSpoiled |= !Zeros.isZero(left, 0, count);
        }
        file.force(bytes.asSlice(end, to - end)); // a later force covers only what is used
        synchronized (this) {
            forcedBytes = Math.min(forcedBytes, end); // a force beside this may have seen more
        }
        lastChecksum = checksum;
        USED_BYTES.setRelease(this, end);
    }

    private static void checkCleared(int recordBytes) {
        if (recordBytes != 0) {
            throw new IllegalStateException("a record that was refused cannot be taken back");
        }
    }

    /** Stores the zeros that no record begins with, over what an earlier use of the file left. */
    private static void markEnd(MemorySegment target, long at, int bytes) {
        if (bytes == RecordFormat.HEADER_BYTES) {
            target.set(Layouts.U64, at, 0);
            target.set(Layouts.U64, at + Long.BYTES, 0);
            target.set(Layouts.U32, at + 2 * Long.BYTES, 0);
        } else {
            for (int i = 0; i < bytes; i++) {
                target.set(Layouts.U8, at + i, (byte) 0);
            }
        }
    }

    /** Returns how many bytes after a record say that the log ends there. */
    private int endMarkBytes(long end) {
        return (int) Math.min(RecordFormat.HEADER_BYTES, capacity() - end);
    }

    /**
     * Writes records that were appended to a buffer, and the zeros after them. The page that they
     * begin in comes last: where a device is full half-way, none of them is in the log. Engine
     * threads only.
     *
     * @param bytes of the records
     */
    void write(long offset, MemorySegment buffer, long bytes) throws IOException {
        long all = bytes + endMarkBytes(offset + bytes);
        long first = Math.min(all, MappedStores.PAGE_BYTES - offset % MappedStores.PAGE_BYTES);
        if (first < all) {
            file.write(offset + first, buffer.asSlice(first, all - first));
        }
        file.write(offset, buffer.asSlice(0, first));
    }

    /**
     * Has {@link #writeSynced} be possible from now on, if it is at all, and this was forced since
     * it was opened. Until then some of it may be on no device, whatever the log says: whoever
     * wrote it may have died. Engine threads only.
     */
    public synchronized void openSynced(Directory directory) throws IOException {
        if (forcedBytes > 0 && !isSyncedTried) {
            isSyncedTried = true;
            synced = directory.openSynced(name());
        }
    }

    /**
     * Returns whether a record at the end can be written with {@link #writeSynced}: it and the
     * zeros after it are in one page, of which a full device takes all or nothing.
     */
    boolean takesSynced(long recordBytes) {
        long end = usedBytes + recordBytes;
        long last = end + endMarkBytes(end) - 1;
        return synced != null
                && usedBytes / MappedStores.PAGE_BYTES == last / MappedStores.PAGE_BYTES;
    }

    /**
     * Does what {@link #write} and {@link #force} do, for a segment that was all durable. On any
     * thread.
     */
    void writeSynced(long offset, MemorySegment buffer, long bytes) throws IOException {
        long all = bytes + endMarkBytes(offset + bytes);
        Objects.requireNonNull(synced)
                .write(offset, buffer.asSlice(0, all).toArray(ValueLayout.JAVA_BYTE));
    }

    /** Keeps no page in the memory of the process until the next access. */
    public void unload() {
        file.unload(bytes);
    }

    /**
     * Makes everything in this segment durable. Engine threads only. Once this has failed it always
     * does, whichever thread asks: the kernel reports an error once, and forgets the pages.
     */
    synchronized void force() throws IOException {
        if (forceFailure != null) {
            throw new IOException(name() + " could not be synced earlier", forceFailure);
        }
        if (!isAllDurable) {
            try {
                long used = usedBytes();
                file.force(bytes.asSlice(forcedBytes, unforcedEnd(used) - forcedBytes));
                forcedBytes = used;
            } catch (Throwable failure) {
                forceFailure = failure;
                throw failure;
            }
        }
    }

    /**
     * Returns up to where something may have been stored since the last force: the zeros after the
     * last record too. Before the first force it is all of the file, because whoever had it before
     * may have died, and what he stored is on no device.
     */
    private long unforcedEnd(long used) {
        return forcedBytes == 0 ? capacity() : used + endMarkBytes(used);
    }

    /**
     * Forces a segment that is sealed, and closes its file. A force that comes later, or waits for
     * this one, has nothing left to do. Engine threads only.
     */
    synchronized void forceLast() throws IOException {
        force();
        closeFile();
    }

    /**
     * Closes the file of a segment of which everything is durable, here or in tables: it will not
     * be forced any more. Readers can still use the mapping. Waits for a force that is going on.
     * Engine threads only.
     */
    public synchronized void closeFile() throws IOException {
        isAllDurable = true;
        closeFiles();
    }

    private void closeFiles() throws IOException {
        prefaultGuard.end();
        try (SyncedOutput _ = synced) {
            synced = null;
            file.close();
        }
    }

    /**
     * Closes file and mapping.
     *
     * @throws IllegalStateException if a native call is using the mapping at this moment
     */
    public synchronized void close() throws IOException {
        closeFiles();
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
