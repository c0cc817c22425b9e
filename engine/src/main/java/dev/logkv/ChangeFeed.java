package dev.logkv;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An ordered stream of the batches written to a store (change data capture). It returns every batch
 * once, complete and in order. Use it to keep a search index, a cache or another service up to
 * date.
 *
 * <pre>{@code
 * try (ChangeFeed feed = db.changes("search", FeedStart.snapshot())) {
 *     if (feed.snapshot() != null) {
 *         index.replaceBy(feed.snapshot());
 *         feed.acknowledge();
 *     }
 *     while (isRunning) {
 *         feed.nextBatches(Duration.ofSeconds(1)).forEach(batch -> index.apply(batch.changes()));
 *         feed.acknowledge();
 *     }
 * }
 * }</pre>
 *
 * <p>A feed returns only durable batches, so a consumer never sees a change that a power loss can
 * undo. {@link Durability#SYNC} writes appear immediately, and others after the next fsync: within
 * about 25 ms if a consumer waits in the writer's process, and otherwise within about a second.
 * Writers never wait for a feed.
 *
 * <p>Only a {@linkplain Bucket#load bulk load} is split into several batches. A feed that resumes
 * in the middle of a load restarts it, unless it resumes from a {@link #position}.
 *
 * <p>A named feed resumes at its last acknowledged position, even after a crash, and redelivers all
 * later batches. By default, the store retains up to 1 GiB and seven days of log for it; see {@link
 * #keep}. If the consumer falls further behind, or the disk is nearly full, {@link #next} throws
 * {@link FeedLost}. A feed never skips changes silently.
 *
 * <p>A checkpoint, a restored store and a repaired store do not continue the original's feeds; see
 * {@link LogKV#changes(String, FeedStart)}.
 *
 * <p>A feed is thread-safe, but {@link #position} and {@link #acknowledge()} cover the batches
 * returned to all threads. It must be closed.
 */
public interface ChangeFeed extends AutoCloseable {

    /**
     * Returns a snapshot of the store at the start of this feed. Returns null if the feed was not
     * started with {@link FeedStart#snapshot}, or if it resumed from an earlier position. The
     * snapshot is closed with the feed, but may be closed earlier: while it is open, the store
     * retains all data that it can see.
     */
    @Nullable Snapshot snapshot();

    /**
     * Restricts this feed to some buckets, from its next batch on. It then omits all other changes,
     * and the batches that have no change left. A consumer that writes to other buckets of the same
     * store is therefore not woken by its own writes.
     *
     * <pre>{@code
     * try (ChangeFeed feed = db.changes("totals", FeedStart.now()).only("trades")) { ... }
     * }</pre>
     *
     * <p>The selection is not stored with a named feed. Its {@link #position} advances over what it
     * omits. The omitted changes count toward the {@linkplain #keep retained log} until they are
     * acknowledged, so acknowledge now and then even if {@link #next} returns null.
     *
     * @param buckets at least one name, empty for the default bucket; they need not exist yet
     * @return this feed
     */
    ChangeFeed only(String... buckets);

    /**
     * Returns the next batch without waiting, or null if none is available yet.
     *
     * @throws FeedLost if the next batch is no longer in the log, or the store's files were
     *     replaced by those of another timeline
     * @throws LogKVException if the log cannot be read or is corrupt at this position
     */
    @Nullable ChangeBatch next();

    /**
     * Returns the next batch, waiting for one if necessary. Returns null on timeout.
     *
     * @param timeout the maximum time to wait
     * @throws InterruptedException if the thread is interrupted while waiting; no batch is lost
     */
    @Nullable ChangeBatch next(Duration timeout) throws InterruptedException;

    /**
     * Like {@link #next(Duration)}, but also returns following batches that are ready, so that one
     * {@link #acknowledge()} covers many. Returns at most 2,000 batches, which have about a
     * megabyte besides the largest, and an empty list on timeout.
     */
    List<ChangeBatch> nextBatches(Duration timeout) throws InterruptedException;

    /**
     * Returns the sequence number up to which this feed has returned all changes. It also advances
     * over operations that produce no batch, such as the creation of a bucket. {@link
     * FeedStart#after} resumes from this number.
     */
    long sequence();

    /**
     * Returns the position after everything returned so far, including the snapshot. {@link
     * LogKV#changesAfter(String, FeedPosition)} resumes exactly there, even inside a bulk load.
     */
    FeedPosition position();

    /**
     * Returns the names of the buckets whose creation the last call of {@link #next} found in the
     * log. A creation produces no batch. A consumer needs these names only to mirror empty buckets.
     */
    List<String> createdBuckets();

    /**
     * Marks everything returned so far as processed, including the snapshot. The next feed with
     * this name resumes after it. Each call fsyncs a small file, so call it once for many batches.
     *
     * @throws IllegalStateException if this feed is unnamed
     * @throws FeedLost if the store was replaced, or another consumer has moved this feed's
     *     position
     */
    void acknowledge();

    /**
     * Marks everything up to a sequence number as processed. This is for consumers that work on
     * several batches at a time. The next feed with this name may resume slightly earlier.
     *
     * @param sequence the sequence number of a returned batch; a number below the last acknowledged
     *     one has no effect
     * @throws IllegalArgumentException if the feed has not reached the sequence number
     * @throws IllegalStateException if this feed is unnamed
     */
    void acknowledge(long sequence);

    /**
     * Acknowledges like {@link #acknowledge(long)}, up to a {@link #position} of this feed.
     *
     * @throws IllegalArgumentException if the position belongs to another store, or the feed has
     *     not reached it
     */
    void acknowledge(FeedPosition position);

    /**
     * Sets how much log the store retains for this feed, and for how long. The defaults are 1 GiB
     * and seven days. The limits persist for later feeds with this name.
     *
     * @param bytes the maximum size of the retained files, in addition to those that the store
     *     itself needs
     * @param time the maximum retention time
     * @throws IllegalStateException if this feed is unnamed
     */
    void keep(long bytes, Duration time);

    /** Closes the feed. A named feed can be resumed later. Closing a closed feed has no effect. */
    @Override
    void close();
}
