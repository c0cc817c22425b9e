package dev.logkv.server.lane;

import dev.logkv.CacheOnly;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Recency;
import dev.logkv.server.keyspace.Victim;
import dev.logkv.server.keyspace.VictimSearch;
import dev.logkv.server.node.DiskBound;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the live data of a bounded store at its limit. The store itself enforces the bound on its
 * files; this class sees to it that writes still find room.
 *
 * <p>A deletion frees the disk only after a compaction, so evicting until disk use falls would
 * empty the cache. Instead, a loader takes a {@link SpaceSurvey} of the live data, and the sweep's
 * rounds delete its victims. The two alternate, so no excess is evicted twice. Writers that outrun
 * either eviction or compaction are held back, as in a write stall.
 */
final class Evictor implements Chore {
    /** A survey is due when the live data may exceed its limit by this part of the bound. */
    private static final int SURVEY_PART = 64;

    /** Writers wait when it may do so by this part. */
    private static final int HOLD_PART = 24;

    /** A commit up to this part of the bound can count on compactions to make room for it. */
    private static final int COMMIT_PART = 16;

    /** Writers also wait unless there is room for this part of the bound, or for the maximum. */
    private static final int ROOM_PART = 128;

    /** In a store without room, eviction waits for compactions if this part is garbage. */
    private static final int GARBAGE_PART = 16;

    /** It does not wait if the live data exceeds its limit by this part, as it may at a start. */
    private static final int URGENT_PART = 8;

    /** With less headroom than this part, the largest write that must succeed may not fit. */
    private static final int SCARCE_PART = 12;

    /** The most that counts as scarce, also without a bound. A cluster soon refuses writes then. */
    private static final long SCARCE_BYTES_MAX = 40 << 20;

    private static final long ROOM_BYTES_MAX = 4 << 20;
    private static final long HOLD_MILLIS = 2;
    private static final int ROUND_KEYS_MAX = 2048;

    /** After this time, any change is worth a survey, and a store without room is starved. */
    private static final long SURVEY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The longest wait of an eviction for compactions: a snapshot may pin the garbage. */
    private static final long GARBAGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Writers wait this long for any progress. After that, they fail if they find no room. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Workspace work;
    private final Keyspace keyspace;
    private final LogKV store;
    private final Committer committer;
    private final DiskBound bound;
    private final Recency recency;
    private final long bytesMax;
    private final ArrayDeque<Victim> victims = new ArrayDeque<>();
    private VictimSearch search;

    /** The result of the last survey. */
    private long liveBytes;

    private long storedBytes;

    /** What was written since that survey began, less what was evicted. */
    private long addedBytes;

    private boolean isFull;
    private boolean isChanged = true;
    private boolean isUrgent = true;
    private boolean isSurveying;
    private boolean hasFailed;
    private long surveyedNanos = System.nanoTime();
    private long roomNanos = surveyedNanos;
    private long progressNanos = surveyedNanos;
    private long roundNameBytes;

    Evictor(Workspace work, DiskBound bound, long memoryBytes) {
        this.work = work;
        this.bound = bound;
        keyspace = work.keyspace();
        store = Objects.requireNonNull(work.backend().store());
        committer = work.backend().committer();
        bytesMax = store.diskBytesMax();
        recency = new Recency(memoryBytes);
        search = newSearch();
        keyspace.trackRecency(recency);
    }

    /** Returns whether any store is so full that no snapshot should retain garbage. Thread-safe. */
    static boolean lacksRoom(LogKV store) {
        try {
            return store.headroomBytes() < scarceBytes(store.diskBytesMax());
        } catch (LogKVException.Io _) {
            return false; // the free space is unknown
        }
    }

    /** Fails a command that has added data, if the data is at its limit and cannot be evicted. */
    void checkNotFull() {
        if (isFull && search.policy() == bound.policy()) {
            throw CommandException.abort(
                    "OOM command not allowed when the data is at the limit of 'max-disk' and the policy "
                            + bound.policy().label()
                            + " finds no key to evict; reads and deletes still work");
        }
    }

    /** Returns whether a commit that finds no room should wait for it in the store. */
    boolean expectsRoomFor(long bytes) {
        return bytes <= bytesMax / COMMIT_PART
                && System.nanoTime() - roomNanos < PATIENCE_NANOS
                && (bytes <= ROOM_BYTES_MAX || compactionsFree(bytes));
    }

    /** They free only this store's garbage, which is no help if a disk is full of other data. */
    private boolean compactionsFree(long bytes) {
        long stored = SpaceSurvey.storedBytes(store.stats());
        return stored > bytesMax / SpaceSurvey.LIVE_PART
                && store.headroomBytes() + stored - liveBytes > bytes;
    }

    /** Eviction continues while writers wait for it, but not while the store itself stalls. */
    @Override
    public boolean sweepsInStall() {
        return committer.writeDelayMillis() == 0;
    }

    @Override
    public long writeDelayMillis() {
        long now = System.nanoTime();
        boolean isExempt = work.lane().isFollower() || isFull;
        boolean hasRoom = isExempt || hasRoom();
        roomNanos = hasRoom ? now : roomNanos;
        if (isExempt || (hasRoom && excessBytes() < bytesMax / HOLD_PART)) {
            progressNanos = now;
            return 0;
        }
        return now - progressNanos < PATIENCE_NANOS ? HOLD_MILLIS : 0;
    }

    @Override
    public boolean count(Effects effects) {
        if (effects.buckets().isEmpty()) {
            return false;
        }
        isChanged = true;
        addedBytes += effects.grows() ? effects.bytes() : 0;
        return !isSurveying && !isFull && excessBytes() >= bytesMax / SURVEY_PART;
    }

    /** Forgets the last survey. */
    @Override
    public void distrust() {
        victims.clear();
        setLiveBytes(0);
        isFull = false;
        isUrgent = true;
    }

    /** Evicts some keys or starts a survey. */
    @Override
    public boolean sweep(Dispatcher dispatcher) {
        if (isSurveying) {
            return false;
        }
        if (search.policy() != bound.policy()) {
            search = newSearch();
            distrust();
        }
        if (victims.isEmpty()) {
            if (isSurveyDue()) {
                beginSurvey();
            }
            return false;
        }
        if (awaitsCompactions()) {
            return false;
        }
        // The survey has just read what the deletions read.
        CacheOnly.suspend(() -> evictSome(dispatcher));
        return true;
    }

    /**
     * Returns whether garbage has taken the room. Deletions would use up their small reserve, and
     * then wait in the store, which stalls reads too, or be refused. They are not urgent, because
     * the writers wait as well.
     */
    private boolean awaitsCompactions() {
        if (excessBytes() > bytesMax / URGENT_PART
                || System.nanoTime() - roomNanos >= GARBAGE_NANOS
                || store.headroomBytes() > 0) {
            return false;
        }
        setStoredBytes(SpaceSurvey.storedBytes(store.stats()));
        return storedBytes - (liveBytes + addedBytes) > bytesMax / GARBAGE_PART;
    }

    private void evictSome(Dispatcher dispatcher) {
        roundNameBytes = 0;
        for (int count = 0;
                count < ROUND_KEYS_MAX
                        && !victims.isEmpty()
                        && keyspace.overlay().bytes() + roundNameBytes < work.roundBytesMax();
                count++) {
            dispatcher.runInternal(() -> evict(victims.remove()));
        }
    }

    private void evict(Victim victim) {
        int nameBytes = victim.evict(keyspace, search.policy(), recency);
        if (nameBytes >= 0) {
            roundNameBytes += nameBytes;
            addedBytes -= victim.bytes();
            progressNanos = System.nanoTime();
        }
    }

    private boolean isSurveyDue() {
        if (System.nanoTime() - surveyedNanos >= SURVEY_NANOS
                && (isChanged || hasFailed || isFull || isStarved())) {
            return true;
        }
        return !hasFailed
                && (isUrgent || (isFull ? isChanged : excessBytes() >= bytesMax / SURVEY_PART));
    }

    private void beginSurvey() {
        Keyspace own = keyspace.fork().apply(new Overlay(store, Long.MAX_VALUE));
        boolean isStarved = isStarved();
        long countedBytes = addedBytes;
        var result = new CompletableFuture<SpaceSurvey>();
        Runnable end = () -> endSurvey(result, countedBytes);
        var _ =
                result.completeAsync(
                        () -> SpaceSurvey.take(store, own, search, isStarved),
                        work.loaders().followedBy(() -> work.lane().whenOnLoop(end)));
        isSurveying = true;
        isChanged = false;
    }

    private void endSurvey(CompletableFuture<SpaceSurvey> result, long countedBytes) {
        isSurveying = false;
        surveyedNanos = System.nanoTime();
        if (work.lane().isFollower()) {
            return;
        }
        hasFailed = result.isCompletedExceptionally();
        if (hasFailed) {
            work.failures().ofCommand(result.exceptionNow());
            return;
        }
        SpaceSurvey survey = result.resultNow();
        setLiveBytes(survey.liveBytes());
        setStoredBytes(survey.storedBytes());
        addedBytes -= countedBytes;
        isFull = survey.isFull();
        isUrgent = survey.isShort();
        victims.addAll(survey.victims());
        recency.fit(survey.keys());
        if (!isFull) {
            work.lane().scheduleSweep();
        }
    }

    /**
     * The store would refuse a write at once if a snapshot retains all garbage, so writers wait.
     */
    private boolean hasRoom() {
        try {
            return committer.hasRoomFor(Math.min(bytesMax / ROOM_PART, ROOM_BYTES_MAX))
                    && !(work.clients().hasLargeReplies()
                            && !committer.hasRoomFor(scarceBytes(bytesMax) / 2)
                            && work.clients().largeRepliesBlockWrites());
        } catch (RuntimeException _) {
            return true; // the store is closed or has failed, which the commands report
        }
    }

    private static long scarceBytes(long bound) {
        return bound == 0 ? SCARCE_BYTES_MAX : Math.min(bound / SCARCE_PART, SCARCE_BYTES_MAX);
    }

    private boolean isStarved() {
        return System.nanoTime() - roomNanos >= SURVEY_NANOS && !hasRoom();
    }

    private long excessBytes() {
        return liveBytes + addedBytes - bytesMax / SpaceSurvey.LIVE_PART;
    }

    private void setLiveBytes(long bytes) {
        bound.addLiveBytes(bytes - liveBytes);
        liveBytes = bytes;
    }

    private void setStoredBytes(long bytes) {
        progressNanos = bytes < storedBytes ? System.nanoTime() : progressNanos;
        storedBytes = bytes;
    }

    private VictimSearch newSearch() {
        return new VictimSearch(bound.policy(), recency, keyspace.random().nextLong());
    }
}
