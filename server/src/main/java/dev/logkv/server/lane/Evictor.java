package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Recency;
import dev.logkv.server.keyspace.Victim;
import dev.logkv.server.keyspace.VictimSearch;
import dev.logkv.server.node.DiskBound;
import dev.logkv.server.rank.RankView;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Evicts keys from a store that has a maximum disk size, its <i>bound</i>. The store itself
 * enforces the bound; this class keeps the live data at its <i>limit</i>, half the bound, so that
 * writes still find room.
 *
 * <p>A deletion frees the disk only after a compaction, so evicting until disk use falls would
 * empty the cache. Instead, a background thread measures the live data and chooses victims (a
 * {@link SpaceSurvey}), and {@link #sweep} deletes them. Surveys and deletions alternate, so no
 * excess is evicted twice. Writers that outrun either eviction or compaction are held back, as in a
 * write stall.
 */
final class Evictor implements Chore {
    /** A survey is due when the estimated live data exceeds its limit by 1/64 of the bound. */
    private static final int SURVEY_PART = 64;

    /** Writers wait when the estimated live data exceeds its limit by 1/24 of the bound. */
    private static final int HOLD_PART = 24;

    /** A commit of up to 1/16 of the bound may wait for compactions to free space for it. */
    private static final int COMMIT_PART = 16;

    /** Writers wait unless 1/128 of the bound, capped at {@link #ROOM_BYTES_MAX}, is free. */
    private static final int ROOM_PART = 128;

    /** In a full store, eviction waits for compactions if garbage exceeds 1/16 of the bound. */
    private static final int GARBAGE_PART = 16;

    /**
     * Eviction does not wait for compactions if the live data exceeds its limit by 1/8 of the
     * bound, which can happen at startup.
     */
    private static final int URGENT_PART = 8;

    /**
     * Free space is <i>scarce</i> below 1/12 of the bound, where the largest guaranteed write may
     * no longer fit.
     */
    private static final int SCARCE_PART = 12;

    /**
     * The cap on the threshold for scarce free space, and the threshold for a store without a
     * bound. With less free space, a cluster soon refuses writes.
     */
    private static final long SCARCE_BYTES_MAX = 40 << 20;

    private static final long ROOM_BYTES_MAX = 4 << 20;
    private static final long HOLD_MILLIS = 2;
    private static final int ROUND_KEYS_MAX = 2048;

    /**
     * The interval between routine surveys while the data changes. Also the time after which a
     * store without room for writes counts as <i>starved</i>.
     */
    private static final long SURVEY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long eviction waits for compactions, which cannot free garbage that a snapshot pins. */
    private static final long GARBAGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long writers wait while no space is being freed. Then writes that do not fit fail. */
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

    /** The size of the live data, as measured by the last survey. */
    private long liveBytes;

    private long storedBytes;

    /** The bytes written since the last survey began, minus the bytes evicted. */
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

    /**
     * Returns whether a store, bounded or not, is so full that snapshots should be released to free
     * its garbage. Thread-safe.
     */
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

    /**
     * Returns whether compacting this store's garbage could make room for the given bytes. It
     * cannot if other files have filled the disk.
     */
    private boolean compactionsFree(long bytes) {
        long stored = SpaceSurvey.storedBytes(store.stats());
        return stored > bytesMax / SpaceSurvey.LIVE_PART
                && store.headroomBytes() + stored - liveBytes > bytes;
    }

    /** Returns true unless the store itself stalls writes: writers may be waiting for eviction. */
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
        // Allow blocking reads. They are unlikely, since the survey has just cached these keys.
        CacheOnly.suspend(() -> evictSome(dispatcher));
        return true;
    }

    /**
     * Returns whether eviction should wait for compactions, because garbage has filled the store.
     * Deleting now would exhaust the small reserve for deletions, and further deletions would fail
     * or block, stalling reads too. Waiting is safe, because writers are waiting as well.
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
        Keyspace own = keyspace.fork(RankView.NONE).apply(new Overlay(store, Long.MAX_VALUE));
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
     * Returns whether there is enough free space to let writers run. More is required while a large
     * reply's snapshot pins garbage, because a full store would then refuse writes instead of
     * waiting.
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
