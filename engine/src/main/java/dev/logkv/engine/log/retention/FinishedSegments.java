package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether to keep, recycle or delete the file of a flushed and closed log segment.
 *
 * <ul>
 *   <li>A file is kept while a {@link Hold} covers it. Files beyond the hold's size or age limit
 *       are released, and so are the oldest ones when disk space is short, so a slow consumer
 *       cannot fill the disk. A {@link LogGap} reports the loss to the consumer.
 *   <li>One file at a time is kept as the <em>spare</em>, which {@link SegmentFactory} recycles.
 *   <li>All other files are deleted.
 * </ul>
 *
 * <p>Other processes may change hold files at any time, so holds are reread before a file is
 * released.
 *
 * <p>None of these decisions has to be durable: recovery ignores segments before the anchor, and
 * the next open {@linkplain #takeOver decides again}.
 *
 * <p>Thread-safe. Methods that read or delete files are for engine threads only.
 */
public final class FinishedSegments {

    /** Returned by {@link #tidy} when no further call is due. */
    public static final long NEVER = Long.MAX_VALUE;

    /** A spare is kept only if this many files of its size fit above the free-space floor. */
    private static final long SEGMENTS_FREE = 8;

    /** A spare that is unused for this long is deleted, since the store is idle. */
    private static final long SPARE_MILLIS = 10_000;

    /** A flushed segment's file and the time it was finished, in scheduler milliseconds. */
    record Finished(long number, String name, long bytes, long sinceMillis) {}

    /** Interval between rereads of the holds while files are kept for them. */
    private static final long POLL_MILLIS = 10_000;

    private final Directory directory;
    private final long freeSpaceFloor;
    private final long bytesMax;
    private final HoldWatch holds;
    private final KeptLoads loads;

    /** Held while a file is being deleted, so that {@link #makeRoom} can wait for the space. */
    private final Object deleting = new Object();

    // The fields below are guarded by this. The methods that return sizes read them without the
    // monitor, because it is held during I/O.

    /** The files that are kept for holds, by segment number. */
    private final NavigableMap<Long, Finished> finished = new ConcurrentSkipListMap<>();

    /** The file that is kept for recycling. */
    private volatile @Nullable Finished spare;

    private long spareSinceMillis;

    /** Minimum size of a spare. Volatile instead of guarded, because writers must not block. */
    private volatile long wantedBytes;

    /** The number of the first segment whose file may be recycled. */
    private long firstRecycled;

    /** When to reevaluate which files are kept. */
    private long dueMillis = NEVER;

    /**
     * @param freeSpaceFloor bytes of disk space to leave free for other programs
     * @param loads the files of bulk loads, which are deleted along with the segments
     * @param bytesMax the size of the largest file that is recycled
     * @param held signaled when the log becomes {@linkplain #isHeld held}
     * @param faults receives a message for each unreadable hold
     */
    public FinishedSegments(
            Directory directory,
            LoadedFiles loads,
            long freeSpaceFloor,
            long bytesMax,
            Signal held,
            Consumer<String> faults) {
        this.directory = directory;
        this.freeSpaceFloor = freeSpaceFloor;
        this.bytesMax = bytesMax;
        this.holds = new HoldWatch(directory, held, faults);
        this.loads = new KeptLoads(loads);
    }

    /**
     * Returns whether there was a hold when the holds were last read. If so, writes must be synced
     * soon, because consumers see only durable records. May be called on any thread.
     */
    public boolean isHeld() {
        return holds.isHeld();
    }

    /** Rereads the holds and returns whether there are any, or true if they cannot be read. */
    public boolean isHeldNow() {
        try {
            return !holds.read().isEmpty();
        } catch (IOException e) {
            return true; // the error recurs before any file is released
        }
    }

    /**
     * Registers the flushed segments that an earlier process left, and deletes those that are not
     * held.
     *
     * <p>A segment's age omits the longest interval between two clock readings since it was sealed.
     * That interval may be a jump to or from a wrong clock, which must not cost a consumer its log.
     *
     * @param numbers their segment numbers
     * @param clock the wall clock, used to compute their age
     */
    public synchronized void takeOver(List<Long> numbers, long nowMillis, InstantSource clock)
            throws IOException {
        if (!isHeldNow()) {
            for (long number : numbers) {
                directory.discard(SegmentFiles.name(number));
            }
            loads.takeOver(ignored -> false);
            return;
        }
        LogFiles files = LogFiles.of(directory);
        long wallMillis = clock.millis();
        long laterMillis = wallMillis;
        long gapMillisMax = 0;
        for (long number : new TreeSet<>(numbers).reversed()) {
            long sealedMillis = sealedMillis(files, number);
            gapMillisMax = Math.max(gapMillisMax, laterMillis - sealedMillis);
            laterMillis = sealedMillis;
            long ageMillis = Math.max(0, wallMillis - sealedMillis - gapMillisMax);
            String name = SegmentFiles.name(number);
            finished.put(
                    number,
                    new Finished(number, name, bytes(files, number), nowMillis - ageMillis));
        }
        long kept = firstKept(nowMillis);
        while (!finished.isEmpty() && finished.firstKey() < kept) {
            deleteOldest();
        }
        loads.takeOver(finished::containsKey);
        dueMillis = nowMillis;
    }

    /** Registers the files of the bulk load that followed a segment. */
    public synchronized void addLoad(long segment) {
        loads.add(segment);
    }

    private void deleteOldest() throws IOException {
        directory.deleteIfPresent(finished.firstEntry().getValue().name());
        loads.delete(finished.firstKey());
        finished.pollFirstEntry();
    }

    /** Returns when a segment was sealed, as estimated from the segment headers. */
    private static long sealedMillis(LogFiles files, long number) throws IOException {
        long next = createdMillis(files, number + 1);
        return next == 0 ? createdMillis(files, number) : next;
    }

    private static long createdMillis(LogFiles files, long number) throws IOException {
        try {
            SegmentHeader header = files.header(number);
            return header == null ? 0 : header.createdMillis();
        } catch (LogKVException e) {
            return 0; // the log's readers report the error
        }
    }

    private static long bytes(LogFiles files, long number) throws IOException {
        try (StoreFile file = files.open(number)) {
            return file == null ? 0 : file.size();
        }
    }

    /**
     * Adds the file of a flushed segment. May be retried after a failure.
     *
     * @param number its segment number
     */
    public void add(long number, String name, long bytes, long nowMillis) throws IOException {
        synchronized (this) {
            finished.putIfAbsent(number, new Finished(number, name, bytes, nowMillis));
            dueMillis = nowMillis;
        }
        tidy(nowMillis);
    }

    /**
     * Recycles or deletes the files that are no longer held. Deletion is slow and runs outside this
     * object's monitor, so that it does not block the preparation of the next segment.
     *
     * @return when to call this again, in scheduler milliseconds, or {@link #NEVER}
     */
    public long tidy(long nowMillis) throws IOException {
        Finished needless = takeNeedless(nowMillis);
        while (needless != null) {
            delete(needless, nowMillis);
            needless = takeNeedless(nowMillis);
        }
        if (isSpareOld(nowMillis)) {
            deleteSpare();
        }
        synchronized (this) {
            long next = Math.min(dueMillis, loads.tidy(nowMillis));
            return Math.min(next, spare == null ? NEVER : spareSinceMillis + SPARE_MILLIS);
        }
    }

    private synchronized boolean isSpareOld(long nowMillis) {
        return spare != null && nowMillis - spareSinceMillis >= SPARE_MILLIS;
    }

    /** Removes and returns the next file to delete, or returns null if there is none. */
    private synchronized @Nullable Finished takeNeedless(long nowMillis) throws IOException {
        if (nowMillis < dueMillis) {
            return null;
        }
        long kept = firstKept(nowMillis);
        while (!finished.isEmpty() && finished.firstKey() < kept) {
            Finished file = finished.firstEntry().getValue();
            boolean isNeedless = isThere(file) && !isRecycled(file, nowMillis);
            finished.pollFirstEntry();
            if (isNeedless) {
                return file;
            }
            loads.segmentGone(file.number(), nowMillis);
        }
        dueMillis = finished.isEmpty() ? NEVER : nowMillis + POLL_MILLIS;
        return null;
    }

    /**
     * Returns whether the file still exists. An earlier attempt may have deleted it and then
     * failed.
     */
    private boolean isThere(Finished file) throws IOException {
        return directory.list().contains(file.name());
    }

    private boolean isRecycled(Finished file, long nowMillis) throws IOException {
        if (spare == null && isOfUse(file)) {
            spare = file;
            spareSinceMillis = nowMillis;
        }
        return spare != null && spare.name().equals(file.name());
    }

    private void delete(Finished needless, long nowMillis) throws IOException {
        try {
            synchronized (deleting) {
                directory.discard(needless.name());
            }
        } catch (Throwable failure) {
            synchronized (this) {
                finished.putIfAbsent(needless.number(), needless);
                dueMillis = nowMillis;
            }
            throw failure;
        }
        synchronized (this) {
            loads.segmentGone(needless.number(), nowMillis);
        }
    }

    private boolean isOfUse(Finished file) throws IOException {
        return file.number() >= firstRecycled
                && file.bytes() >= wantedBytes
                && file.bytes() <= bytesMax
                && directory.freeBytes() >= freeSpaceFloor + SEGMENTS_FREE * file.bytes()
                && directory.links(file.name()) == 1; // otherwise a copy of the store shares it
    }

    /** Returns the number of the oldest segment that any hold keeps. */
    private long firstKept(long nowMillis) throws IOException {
        return finished.isEmpty() ? Long.MAX_VALUE : firstKept(holds.read(), nowMillis);
    }

    private long firstKept(List<Hold> held, long nowMillis) throws IOException {
        long first = Long.MAX_VALUE;
        for (Hold hold : held) {
            first = Math.min(first, firstKept(hold, nowMillis));
        }
        return first;
    }

    /**
     * Returns the number of the oldest segment that a hold keeps within its age and size limits.
     */
    private long firstKept(Hold hold, long nowMillis) throws IOException {
        long bytes = 0;
        for (Map.Entry<Long, Finished> file :
                finished.tailMap(hold.from().segment(), true).descendingMap().entrySet()) {
            bytes += file.getValue().bytes() + loads.bytes(file.getKey());
            boolean tooOld = nowMillis - file.getValue().sinceMillis() >= hold.ageMillisMax();
            if (tooOld || bytes > hold.bytesMax()) {
                return file.getKey() + 1;
            }
        }
        return hold.from().segment();
    }

    /**
     * Deletes held files, oldest first, until {@code freeBytes} are free or none is left. Writes
     * take priority over holds.
     */
    public void makeRoom(long freeBytes) throws IOException {
        if (directory.freeBytes() >= freeBytes) {
            return;
        }
        synchronized (deleting) { // a deletion in progress may free enough
            synchronized (this) {
                if (directory.freeBytes() < freeBytes) {
                    loads.deletePassing();
                }
                while (!finished.isEmpty() && directory.freeBytes() < freeBytes) {
                    deleteOldest();
                }
            }
        }
    }

    /** Returns the files that are kept for holds, oldest first. */
    List<Finished> held() {
        return List.copyOf(finished.values());
    }

    /** Returns whether a new file of this size fits above the free-space floor. */
    boolean hasSpaceFor(long bytes) throws IOException {
        return directory.freeBytes() - bytes >= freeSpaceFloor;
    }

    /**
     * Replaces a held file with a shorter copy, unless it was released in the meantime or the store
     * has readers. A reader may know the segment from an earlier manifest, and expect its full
     * length.
     *
     * @param copy the name of the copy, which must be durable
     * @return whether the file was replaced
     */
    synchronized boolean replace(Finished file, String copy, long bytes) throws IOException {
        if (!finished.containsKey(file.number())) {
            return false;
        }
        try (Directory.Exclusion alone = directory.exclude()) {
            if (alone == null) {
                return false;
            }
            directory.rename(copy, file.name());
        }
        finished.put(
                file.number(), new Finished(file.number(), file.name(), bytes, file.sinceMillis()));
        return true;
    }

    /** Returns the total size of the segment files that are kept for holds. Does not block. */
    public long heldBytes() {
        return finished.values().stream().mapToLong(Finished::bytes).sum();
    }

    /** Sets the minimum size that a file needs to be recycled as the next segment. */
    public void wants(long bytes) {
        wantedBytes = bytes;
    }

    /** Returns the size of the spare, or 0 if there is none. Does not block. */
    public long spareBytes() {
        Finished file = spare;
        return file == null ? 0 : file.bytes();
    }

    /**
     * Removes and returns the spare. Returns null if there is none, or if a new hold covers it, in
     * which case the file is kept.
     */
    synchronized @Nullable Finished takeSpare() throws IOException {
        Finished taken = spare;
        if (taken == null) {
            return null;
        }
        List<Hold> held = holds.read();
        spare = null;
        finished.put(taken.number(), taken);
        if (firstKept(held, spareSinceMillis) <= taken.number()) {
            dueMillis = spareSinceMillis;
            loads.keep(taken.number());
            return null;
        }
        finished.remove(taken.number());
        return taken;
    }

    /**
     * Deletes the spare and the bulk load files that are in their grace period. Called when the
     * store closes.
     */
    public void deletePassing() throws IOException {
        synchronized (this) {
            loads.deletePassing();
        }
        deleteSpare();
    }

    /**
     * Deletes the spare, and never recycles the file of a segment before the given one. Recycling
     * would keep such a file's disk space in use, and its old records on disk until they are
     * overwritten.
     */
    public void stopRecyclingBefore(long number) throws IOException {
        synchronized (this) {
            firstRecycled = number;
        }
        deleteSpare();
    }

    /** Deletes the spare, unless there is none or a hold covers it. */
    public void deleteSpare() throws IOException {
        Finished taken = takeSpare();
        if (taken != null) {
            try {
                synchronized (deleting) {
                    directory.discard(taken.name());
                }
            } catch (IOException e) {
                restoreSpare(taken, e);
                throw e;
            }
        }
    }

    /** Restores a spare that could not be recycled or deleted, so that it is retried. */
    synchronized void restoreSpare(Finished taken, IOException failure) {
        if (spare == null) {
            Cleanup.after(
                    failure, () -> spare = directory.list().contains(taken.name()) ? taken : null);
        }
    }
}
