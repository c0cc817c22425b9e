package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.LogVerifier;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.fs.UninterruptibleOutput;
import dev.logkv.engine.base.task.OutOfMemory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One memory-mapped log file and its append offset.
 *
 * <p>Appends require the store's write lock. Appended records are immutable, so readers need no
 * lock once a record has been published to them.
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

    // Header values, cached for the append path.
    private final long seed;
    private final long basePosition;
    private final long firstSequence;
    private final long createdMillis;

    private final PrefaultGuard prefaultGuard;
    private final LogVerifier verifier;

    /** The offset up to which the writer may write without asking {@link #prefaultGuard} again. */
    private long takenBytes;

    /** Offset of the next record. Written under the write lock; statistics read it at any time. */
    private long usedBytes;

    private int lastChecksum;
    private long lastTimeDelta;

    /** Whether a rollback left bytes after the end that could be mistaken for records. */
    private boolean hasStrayBytes;

    /**
     * The output for {@link #writeSynced}. Opened under the write lock after this segment was
     * synced, and closed when the segment gets no more writes. Assigned only while synchronized on
     * this.
     */
    private @Nullable UninterruptibleOutput synced;

    /**
     * The output for the write calls of {@link #append}. It is opened, closed and guarded like
     * {@link #synced}.
     */
    private @Nullable UninterruptibleOutput unsynced;

    /** Whether {@link #unsynced} was opened, or found to be unsupported. Guarded by this. */
    private boolean isUnsyncedKnown;

    /** Whether opening {@link #synced} has been attempted. Guarded by this. */
    private boolean isSyncedTried;

    /** Whether all of this segment's data is durable, here or in tables. Guarded by this. */
    private boolean isAllDurable;

    /**
     * The value of {@link #usedBytes} at the last fsync, or 0 before the first. Guarded by this.
     */
    private long syncedBytes;

    /** The first fsync failure. Guarded by this. */
    private @Nullable Throwable fsyncFailure;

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
        this.verifier = new RecordVerifier(bytes, header);
        this.takenBytes = usedBytes;
        this.lastChecksum = lastChecksum;
        this.lastTimeDelta = lastTimeDelta;
    }

    /** Starts a blank segment by writing its header, which becomes durable with the first fsync. */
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

    /** Creates a segment from an existing file that a scanner has read to its last record. */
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

    /** Advances the end of this segment to the position of a scanner that has read further. */
    public void follow(RecordScanner scanned) {
        lastChecksum = scanned.lastChecksum();
        lastTimeDelta = scanned.lastTimeDelta();
        USED_BYTES.setRelease(this, scanned.end());
    }

    public SegmentHeader header() {
        return header;
    }

    public LogVerifier verifier() {
        return verifier;
    }

    /** Returns the name of the file. */
    public String name() {
        return SegmentFiles.name(header.number());
    }

    /**
     * Returns the mapping of the whole file. Access after {@link #close} throws {@link
     * IllegalStateException}.
     */
    public MemorySegment bytes() {
        return bytes;
    }

    /** Returns the arena that owns the mapping. */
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

    /** Returns the time of the last record, or the segment's creation time if it has none. */
    long lastMillis() {
        return createdMillis + lastTimeDelta;
    }

    /**
     * Returns whether the next record's header can represent a durable position. The header stores
     * the position as a 32-bit distance back from the record.
     */
    boolean isInReach(long durablePosition) {
        return endPosition() - durablePosition < RecordFormat.DELTA_MAX;
    }

    /**
     * Returns whether a record can be appended. The file must have space for it, and its sequence
     * number and time, stored relative to the segment's start, must not overflow their header
     * fields. Always false after an incomplete {@link #rollBack}.
     */
    boolean hasRoom(long recordBytes, long sequence, long nowMillis) {
        return !hasStrayBytes
                && usedBytes + recordBytes <= capacity()
                && sequence - firstSequence <= RecordFormat.DELTA_MAX
                && nowMillis - createdMillis <= RecordFormat.DELTA_MAX;
    }

    /**
     * Appends the encoder's record and returns its offset.
     *
     * <p>A record's timestamp is never earlier than its predecessor's, even if the clock goes back.
     *
     * <p>This method is deliberately long, so that the JIT compiler does not inline it into each of
     * its callers; see docs/internals/design/decisions.md.
     *
     * @param target the mapping, or a buffer that is written to the file later. It needs room for a
     *     terminator of {@link RecordFormat#HEADER_BYTES} zeros after the record, or fewer at the
     *     end of the segment. If it is null, the record is written with write calls, and must not
     *     be longer than {@link BurstDetector#QUIET_BYTES_MAX}
     * @param targetOffset the record's offset in the target
     * @param durablePosition the log position up to which the log is known to be durable
     * @throws InternalError if a page of the mapping cannot be written; the segment is unchanged
     * @throws IOException if a write call fails; the segment is unchanged
     */
    @SuppressWarnings({"MemorySegmentReferenceEquality", "ReferenceEquality"}) // identity is meant
    long append(
            RecordEncoder record,
            @Nullable MemorySegment target,
            long targetOffset,
            long sequence,
            long nowMillis,
            long durablePosition)
            throws IOException {
        long offset = usedBytes;
        lastTimeDelta = Math.max(lastTimeDelta, nowMillis - createdMillis);
        long length = record.recordBytes();
        int markBytes = endMarkBytes(offset + length);
        if (offset + length + markBytes > takenBytes) {
            takenBytes = prefaultGuard.take(offset + length + markBytes);
        }
        boolean isMapped = target == bytes;
        if (isMapped) {
            // Dirty every page first, which makes the file system reserve its space. A full disk
            // then fails the append before any of the record is written. Writing zeros is harmless:
            // the first byte is already zero, and the other bytes are beyond the end of the log.
            long page = offset;
            do {
                bytes.set(Layouts.U8, page, (byte) 0);
                page = (page & -MappedStores.PAGE_BYTES) + MappedStores.PAGE_BYTES;
            } while (page < offset + length + markBytes);
            MappedReads.settle();
        }
        int sequenceDelta = (int) (sequence - firstSequence);
        int timeDelta = (int) lastTimeDelta;
        int distance =
                isInReach(durablePosition)
                        ? (int) (basePosition + offset - durablePosition)
                        : RecordFormat.DURABLE_UNKNOWN;
        int checksum;
        try {
            if (target == null) {
                byte[] encoded = record.encode(seed, offset, sequenceDelta, timeDelta, distance);
                checksum = writeByCalls(offset, encoded, (int) length + markBytes);
            } else {
                // Write the zero terminator before the record, so that the record is never
                // unterminated. The terminator hides the stale bytes of a recycled file.
                long end = targetOffset + length;
                if (markBytes == RecordFormat.HEADER_BYTES) {
                    target.set(Layouts.U64, end, 0);
                    target.set(Layouts.U64, end + Long.BYTES, 0);
                    target.set(Layouts.U32, end + 2 * Long.BYTES, 0);
                } else {
                    target.asSlice(end, markBytes)
                            .copyFrom(MemorySegment.ofArray(new byte[markBytes]));
                }
                checksum =
                        record.copyTo(
                                target,
                                targetOffset,
                                seed,
                                offset,
                                sequenceDelta,
                                timeDelta,
                                distance);
            }
            MappedReads.settle();
        } catch (IOException | InternalError failure) {
            // Erase the partial record. Either a write call has failed, or the kernel has written
            // back a mapped page since it was dirtied, and has no space to dirty it again.
            if (isMapped || target == null) {
                MappedStores.clear(bytes, offset, offset + length + markBytes);
                checkCleared(bytes.get(Layouts.U32, offset + RecordFormat.LENGTH));
                MappedReads.settle();
            }
            throw failure;
        }
        USED_BYTES.setRelease(this, offset + length);
        lastChecksum = checksum; // nothing can fail between these two assignments
        return offset;
    }

    /** Returns whether {@link #append} can use write calls. */
    boolean takesCalls() {
        return unsynced != null;
    }

    /**
     * Writes an encoded record and its terminator to the file, and returns the record's checksum.
     * The first page is written last, as in {@link #write}, so the record is never complete without
     * its terminator.
     */
    private int writeByCalls(long offset, byte[] encoded, int count) throws IOException {
        UninterruptibleOutput output = Objects.requireNonNull(unsynced);
        int first = (int) bytesInFirstPage(offset, count);
        if (first < count) {
            output.write(offset + first, encoded, first, count - first);
        }
        output.write(offset, encoded, 0, first);
        // Read the checksum back through the mapping. The output was opened by file name, so it
        // writes to a different file if the mapped file had been replaced.
        int checksum = bytes.get(Layouts.U32, offset + RecordFormat.CHECKSUM);
        MappedReads.settle();
        if (checksum != (int) Layouts.U32_IN_ARRAY.get(encoded, RecordFormat.CHECKSUM)) {
            throw new IOException(name() + " was replaced while the store is open");
        }
        return checksum;
    }

    /**
     * Finds the end of the segment after an error has aborted {@link #append}. A complete record is
     * kept, because another process may have read it. A partial one is discarded.
     *
     * @return the sequence number of the next operation
     * @throws LogKVException.Corruption if the valid records end before the known end
     */
    long settle() throws IOException {
        RecordScanner scanner = new RecordScanner(bytes, header, capacity());
        while (scanner.next()) {
            // skip to the end
        }
        if (scanner.end() < usedBytes) {
            throw new LogKVException.Corruption(name(), scanner.end(), scanner.stop());
        }
        follow(scanner);
        MappedStores.clear(bytes, usedBytes, usedBytes + endMarkBytes(usedBytes));
        return scanner.nextSequence();
    }

    /**
     * Prefaults the pages of a range ahead of the writer, up to the end of the file. Needs no lock,
     * but only one thread may call it at a time. Does nothing after an I/O error or once the file
     * is closed.
     *
     * @return the offset for the next call
     */
    public long touch(long from, long to) {
        return prefaultGuard.touch(file, bytes, from, to);
    }

    /** Probes the pages of the next record with write calls; see {@link Log#tryRoom}. */
    void tryRoom(long recordBytes) throws IOException {
        long end = usedBytes + recordBytes;
        MappedStores.tryPages(file, usedBytes, end + endMarkBytes(end));
    }

    /**
     * Rolls back the last records by overwriting them with zeros. They may be in the file entirely,
     * partly or not at all.
     *
     * <p>On a full disk, some of their pages may reject the zeros. The log still ends before these
     * records, because {@link #write} writes the first page last. The segment then accepts no more
     * records, since the leftover bytes would follow the new records.
     *
     * @param end the end offset of the last record to keep
     * @param checksum the checksum of that record
     * @throws IllegalStateException if the first rolled-back record cannot be cleared
     */
    void rollBack(long end, int checksum) throws IOException {
        long to = usedBytes + endMarkBytes(usedBytes);
        MappedStores.clear(bytes, end, to);
        MemorySegment left = MemorySegment.ofArray(new byte[MappedStores.PAGE_BYTES]);
        for (long at = end; at < to; at += MappedStores.PAGE_BYTES) {
            // Check that the bytes are now zero. Use read calls: unlike a read through the mapping,
            // they need no disk space for a page that was never written.
            long count = file.read(at, left.asSlice(0, Math.min(MappedStores.PAGE_BYTES, to - at)));
            if (at == end) {
                checkCleared(left.get(Layouts.U32, RecordFormat.LENGTH));
            }
            hasStrayBytes |= !Zeros.isZero(left, 0, count);
        }
        // Sync the zeros now, because later fsyncs cover only the used bytes.
        file.fsync(bytes.asSlice(end, to - end));
        lastChecksum = checksum;
        synchronized (this) {
            // A concurrent fsync may have counted the rolled-back bytes as synced. Both fields
            // change under the monitor, so that no later fsync counts those bytes again.
            syncedBytes = Math.min(syncedBytes, end);
            USED_BYTES.setRelease(this, end);
        }
    }

    private static void checkCleared(int recordBytes) {
        if (recordBytes != 0) {
            throw new IllegalStateException("cannot roll back a failed append to the log");
        }
    }

    /** Returns the length of the zero terminator after a record that ends at the offset. */
    private int endMarkBytes(long end) {
        return (int) Math.min(RecordFormat.HEADER_BYTES, capacity() - end);
    }

    /**
     * Writes staged records and their zero terminator. The first page is written last, so if the
     * disk fills up midway, none of the records is part of the log. Engine threads only.
     *
     * @param bytes the total length of the records
     */
    void write(long offset, MemorySegment buffer, long bytes) throws IOException {
        long all = bytes + endMarkBytes(offset + bytes);
        long first = bytesInFirstPage(offset, all);
        if (first < all) {
            file.write(offset + first, buffer.asSlice(first, all - first));
        }
        file.write(offset, buffer.asSlice(0, first));
    }

    private static long bytesInFirstPage(long offset, long bytes) {
        return Math.min(bytes, MappedStores.PAGE_BYTES - offset % MappedStores.PAGE_BYTES);
    }

    /**
     * Enables the write calls of {@link #append} if the platform supports it. Requires the write
     * lock. Engine threads only.
     */
    public synchronized void openUnsynced(Directory directory) throws IOException {
        if (!isUnsyncedKnown) {
            unsynced = directory.openOutput(name(), false);
            isUnsyncedKnown = true;
        }
    }

    /**
     * Enables {@link #writeSynced} if the platform supports it and this segment has been synced
     * since it was opened. Before that fsync, data left by a crashed process may not be on disk,
     * regardless of the log's durable position. Engine threads only.
     */
    public synchronized void openSynced(Directory directory) throws IOException {
        if (syncedBytes > 0 && !isSyncedTried) {
            isSyncedTried = true;
            synced = directory.openOutput(name(), true);
        }
    }

    /**
     * Returns whether the next record can be written with {@link #writeSynced}. The record and its
     * terminator must be in one page, which a full disk accepts or rejects atomically.
     */
    boolean takesSynced(long recordBytes) {
        long end = usedBytes + recordBytes;
        long last = end + endMarkBytes(end) - 1;
        return synced != null
                && usedBytes / MappedStores.PAGE_BYTES == last / MappedStores.PAGE_BYTES;
    }

    /**
     * Combines {@link #write} and {@link #fsync}, for a segment whose earlier records are all
     * durable. May be called on any thread.
     */
    void writeSynced(long offset, MemorySegment buffer, long bytes) throws IOException {
        long all = bytes + endMarkBytes(offset + bytes);
        byte[] records = buffer.asSlice(0, all).toArray(ValueLayout.JAVA_BYTE);
        assert bytesInFirstPage(offset, all) == all : "a synchronous write must stay in one page";
        Objects.requireNonNull(synced).write(offset, records, 0, records.length);
    }

    /** Removes the segment's pages from the process's resident set until they are next accessed. */
    public void unload() {
        file.unload(bytes);
    }

    /**
     * Fsyncs this segment. After one failure every later call fails too, on any thread, because the
     * kernel reports a write-back error only once and then treats the pages as clean. Engine
     * threads only.
     */
    synchronized void fsync() throws IOException {
        if (fsyncFailure != null) {
            throw new IOException(name() + " could not be synced earlier", fsyncFailure);
        }
        if (!isAllDurable) {
            try {
                long used = usedBytes();
                file.fsync(bytes.asSlice(syncedBytes, unsyncedEnd(used) - syncedBytes));
                syncedBytes = used;
            } catch (Throwable failure) {
                // Record the failure first, because examining its cause may throw too.
                fsyncFailure = failure;
                if (OutOfMemory.caused(failure)) {
                    fsyncFailure = null; // not a write-back error, so a retry is safe
                }
                throw failure;
            }
        }
    }

    /**
     * Returns the end of the range that may be dirty, including the zero terminator. The first
     * fsync covers the whole file, since a crashed process may have left unsynced writes in it.
     */
    private long unsyncedEnd(long used) {
        return syncedBytes == 0 ? capacity() : used + endMarkBytes(used);
    }

    /**
     * Fsyncs a sealed segment and closes its file. Later and waiting calls of {@link #fsync} do
     * nothing. Engine threads only.
     */
    synchronized void fsyncLast() throws IOException {
        fsync();
        closeFile();
    }

    /**
     * Closes the file of a segment whose data is all durable, here or in tables; it is never synced
     * again. The mapping stays readable. Waits for an fsync in progress. Engine threads only.
     */
    public synchronized void closeFile() throws IOException {
        isAllDurable = true;
        closeFiles();
    }

    private void closeFiles() throws IOException {
        prefaultGuard.end();
        try (UninterruptibleOutput ignored = synced;
                UninterruptibleOutput _ = unsynced) {
            synced = null;
            unsynced = null;
            file.close();
        }
    }

    /**
     * Closes the file and the mapping.
     *
     * @throws IllegalStateException if a native call is using the mapping
     */
    public synchronized void close() throws IOException {
        closeFiles();
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
