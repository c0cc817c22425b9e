package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.task.Signal;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of the files of segments that the log is done with: everything in them is in tables,
 * and they are closed. Each file has one of three ends, and all are decided here.
 *
 * <ul>
 *   <li>It stays for those who still read the log. Each has a {@link Hold}, which says from where
 *       on, and how much may be kept for it. What is more or older than that goes, and so does the
 *       oldest when space on the device is short: nobody can fill it by being slow. {@link
 *       Holds#gap} tells the reader.
 *   <li>One file at a time waits to become the next segment, see {@link SegmentFactory}.
 *   <li>The others are deleted.
 * </ul>
 *
 * Holds are files that other processes may change at any time, so they are read before any file
 * goes.
 *
 * <p>No end has to be durable: recovery does not look at what lies before the beginning of the log,
 * and the next open {@linkplain #takeOver decides again}. May be used by many threads; what reads
 * and deletes files is for engine threads only.
 */
public final class FinishedSegments {

    /** What {@link #tidy} returns when there is nothing to wait for. */
    public static final long NEVER = Long.MAX_VALUE;

    /** No file waits where there is no room for so many like it above the free-space floor. */
    private static final long SEGMENTS_FREE = 8;

    /** A file that nobody has recycled for so long is deleted: the store is at rest. */
    private static final long SPARE_MILLIS = 10_000;

    /**
     * A file of a segment, and since when the log is done with it, in milliseconds of the
     * scheduler.
     */
    record Finished(long number, String name, long bytes, long sinceMillis) {}

    /** So often is looked whether a hold has changed that files are kept for. */
    private static final long LOOK_MILLIS = 10_000;

    private final Directory directory;
    private final long freeSpaceFloor;
    private final long bytesMax;
    private final HoldWatch holds;
    private final KeptLoads loads;

    /** Held while a file is deleted that nobody wants: whoever is short of space waits for it. */
    private final Object deleting = new Object();

    // Guarded by this.

    /** Those that stay for readers, by the numbers of their segments. */
    private final NavigableMap<Long, Finished> finished = new TreeMap<>();

    /** The one that waits to be recycled. */
    private @Nullable Finished spare;

    private long spareSinceMillis;

    /** Not guarded: a writer says so, and must not wait. */
    private volatile long wantedBytes;

    /** When to decide again which files stay. */
    private long dueMillis = NEVER;

    /**
     * @param freeSpaceFloor bytes on the device that stay free for others
     * @param loads what bulk loads have added, which goes with the segments
     * @param bytesMax length of the longest files that are recycled
     * @param held sent when somebody begins to {@linkplain #isHeld hold} the log
     * @param faults told in words of each hold that cannot be read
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
     * Returns whether somebody held the log when the holds were last read. Who reads it sees only
     * what is durable, so it must become so soon. Any thread.
     */
    public boolean isHeld() {
        return holds.isHeld();
    }

    /** Reads the holds, and returns the same; true if they cannot be read. */
    public boolean isHeldNow() {
        try {
            return !holds.look().isEmpty();
        } catch (IOException e) {
            return true; // whoever would let go of a file meets it again
        }
    }

    /**
     * Takes the files that an earlier process was done with, and deletes those that nobody holds.
     *
     * @param numbers of their segments
     * @param clock tells how old they are
     */
    public synchronized void takeOver(List<Long> numbers, long nowMillis, InstantSource clock)
            throws IOException {
        if (!isHeldNow()) {
            for (long number : numbers) {
                directory.delete(SegmentFiles.name(number));
            }
            loads.takeOver(_ -> false);
            return;
        }
        LogFiles files = LogFiles.of(directory);
        for (long number : numbers) {
            long ageMillis = Math.max(0, clock.millis() - sealedMillis(files, number));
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

    /** Takes what was loaded after a segment of the log, for those who read it. */
    public synchronized void addLoad(long segment) {
        loads.add(segment);
    }

    private void deleteOldest() throws IOException {
        directory.deleteIfPresent(finished.firstEntry().getValue().name());
        loads.delete(finished.firstKey());
        finished.pollFirstEntry();
    }

    /** Returns when a segment was left for the next one, as far as their headers say. */
    private static long sealedMillis(LogFiles files, long number) throws IOException {
        long next = createdMillis(files, number + 1);
        return next == 0 ? createdMillis(files, number) : next;
    }

    private static long createdMillis(LogFiles files, long number) throws IOException {
        try {
            SegmentHeader header = files.header(number);
            return header == null ? 0 : header.createdMillis();
        } catch (LogKVException e) {
            return 0; // whoever reads the log finds out
        }
    }

    private static long bytes(LogFiles files, long number) throws IOException {
        try (StoreFile file = files.open(number)) {
            return file == null ? 0 : file.size();
        }
    }

    /**
     * Takes a file that the log is done with. May be called again for one when it has failed.
     *
     * @param number of its segment
     */
    public void add(long number, String name, long bytes, long nowMillis) throws IOException {
        synchronized (this) {
            finished.putIfAbsent(number, new Finished(number, name, bytes, nowMillis));
            dueMillis = nowMillis;
        }
        tidy(nowMillis);
    }

    /**
     * Recycles or deletes what nobody wants any more. Deletes without the lock: that takes a while,
     * and whoever makes the next segment must not wait for it.
     *
     * @return when to call this again, in milliseconds of the scheduler, or {@link #NEVER}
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

    /** Gives away the next file that is to be deleted, or returns null if there is none. */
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
        dueMillis = finished.isEmpty() ? NEVER : nowMillis + LOOK_MILLIS;
        return null;
    }

    /** It is not if an earlier attempt was done with it that has failed later. */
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
                directory.delete(needless.name());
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
        return file.bytes() >= wantedBytes
                && file.bytes() <= bytesMax
                && directory.freeBytes() >= freeSpaceFloor + SEGMENTS_FREE * file.bytes()
                && directory.links(file.name()) == 1; // else a copy of the store has it too
    }

    /** Returns the number of the first segment that somebody holds. */
    private long firstKept(long nowMillis) throws IOException {
        return finished.isEmpty() ? Long.MAX_VALUE : firstKept(holds.look(), nowMillis);
    }

    private long firstKept(List<Hold> held, long nowMillis) throws IOException {
        long first = Long.MAX_VALUE;
        for (Hold hold : held) {
            first = Math.min(first, firstKept(hold, nowMillis));
        }
        return first;
    }

    /** Returns the same for one hold: what is too old for it goes, and the oldest if it is much. */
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
     * Lets go of the oldest files that are held, until so much is free on the device, or none is
     * left: those who write go first.
     */
    public void makeRoom(long freeBytes) throws IOException {
        if (directory.freeBytes() >= freeBytes) {
            return;
        }
        synchronized (deleting) { // there may be enough after that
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

    /** Returns the bytes of all files that are kept for readers. */
    public synchronized long heldBytes() {
        return finished.values().stream().mapToLong(Finished::bytes).sum();
    }

    /** Says how long a file has to be at least, to be of use as the next segment. */
    public void wants(long bytes) {
        wantedBytes = bytes;
    }

    /** Returns the length of the file that waits to be recycled, or 0. */
    public synchronized long spareBytes() {
        return spare == null ? 0 : spare.bytes();
    }

    /**
     * Gives the file away that waits to be recycled, if there is one. It stays for those who have
     * begun to hold it meanwhile.
     */
    synchronized @Nullable Finished takeSpare() throws IOException {
        Finished taken = spare;
        if (taken == null) {
            return null;
        }
        List<Hold> held = holds.look();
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

    /** Deletes what nobody holds, and stays only for a while. When the store is being closed. */
    public void deletePassing() throws IOException {
        synchronized (this) {
            loads.deletePassing();
        }
        deleteSpare();
    }

    /** Deletes the file that waits to be recycled, if there is one that nobody holds. */
    public void deleteSpare() throws IOException {
        Finished taken = takeSpare();
        if (taken != null) {
            try {
                synchronized (deleting) {
                    directory.delete(taken.name());
                }
            } catch (IOException e) {
                takeBack(taken, e);
                throw e;
            }
        }
    }

    /** Takes a file back that could not be recycled or deleted, so that it is tried again. */
    synchronized void takeBack(Finished taken, IOException failure) {
        if (spare == null) {
            Cleanup.after(
                    failure, () -> spare = directory.list().contains(taken.name()) ? taken : null);
        }
    }
}
