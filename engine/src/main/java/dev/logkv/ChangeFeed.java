package dev.logkv;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows what is written to a store: whole batches, in their order, each once, and none left out.
 * Search indexes, caches and other services keep in step by it.
 *
 * <pre>{@code
 * try (ChangeFeed feed = db.changes("search", FeedStart.snapshot())) {
 *     if (feed.snapshot() != null) {
 *         index.replaceBy(feed.snapshot());
 *         feed.acknowledge();
 *     }
 *     while (isRunning) {
 *         ChangeBatch batch = feed.next(Duration.ofSeconds(1));
 *         if (batch != null) {
 *             index.apply(batch.changes());
 *             feed.acknowledge();
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>A batch comes when it is durable: what was written with {@link Durability#SYNC} at once, and
 * the rest about a second later. So nobody sees a change that a loss of power takes back. Writers
 * never wait for a feed.
 *
 * <p>Only a {@linkplain Bucket#load bulk load} comes in several batches. A feed that goes on in the
 * middle of one begins it again, unless it resumes from a {@link #position}.
 *
 * <p>A feed with a name goes on where it was acknowledged last, also after a crash; what came after
 * that comes again. The store keeps its log for it, up to 1 GiB and for seven days. When more than
 * that is missed, or the device is nearly full, {@link #next} throws {@link FeedLost}: changes are
 * never left out silently.
 *
 * <p>A checkpoint, a restored store and a repaired store do not continue the original's feeds: see
 * {@link LogKV#changes(String, FeedStart)}.
 *
 * <p>Thread-safe, but {@link #position} and {@link #acknowledge()} cover the batches returned to
 * all threads. Must be closed.
 */
public interface ChangeFeed extends AutoCloseable {

    /**
     * Returns the content of the store where this feed begins. Null unless it began with {@link
     * FeedStart#snapshot}, or if it goes on from an earlier time. It is closed together with the
     * feed, or earlier: while it is open, the store keeps all that it shows.
     */
    @Nullable Snapshot snapshot();

    /**
     * Returns the next batch, or null if none is there by now.
     *
     * @throws FeedLost if the next one is gone, or the store's files were replaced by another
     *     history
     * @throws LogKVException if the log cannot be read, or is damaged there
     */
    @Nullable ChangeBatch next();

    /**
     * Returns the next batch. Waits until there is one, but not longer than told; then it returns
     * null.
     *
     * @throws InterruptedException if the thread is interrupted while it waits; nothing was lost
     */
    @Nullable ChangeBatch next(Duration patience) throws InterruptedException;

    /**
     * Returns the sequence number up to which this feed has returned everything. It also grows when
     * there is nothing to return, as for a bucket that was created. {@link FeedStart#after} goes on
     * from there.
     */
    long sequence();

    /**
     * Returns the position after everything that was returned, including the snapshot. {@link
     * LogKV#changesAfter(String, FeedPosition)} resumes exactly there, also inside a bulk load.
     */
    default FeedPosition position() {
        throw new UnsupportedOperationException("position");
    }

    /**
     * Returns the names of the buckets whose creation the last call of {@link #next} passed, before
     * the batch or the null that it returned. A consumer needs them only to mirror empty buckets.
     */
    default List<String> createdBuckets() {
        throw new UnsupportedOperationException("createdBuckets");
    }

    /**
     * Says that everything that was returned is done with, the snapshot too. The next feed of this
     * name goes on after it. Takes a sync of a small file, so call it for many batches at a time.
     *
     * @throws IllegalStateException if this feed has no name
     * @throws FeedLost if the store was replaced, or another consumer has moved this feed
     */
    void acknowledge();

    /**
     * Says that everything up to a sequence number is done with, for whoever works on several
     * batches at a time. The next feed of this name may begin a little earlier than that.
     *
     * @param sequence of a batch that was returned; an earlier one than before changes nothing
     * @throws IllegalArgumentException if it was not returned yet
     * @throws IllegalStateException if this feed has no name
     */
    void acknowledge(long sequence);

    /**
     * Like {@link #acknowledge(long)}, for a {@link #position} of this feed.
     *
     * @throws IllegalArgumentException if it belongs to another store, or was not reached yet
     */
    default void acknowledge(FeedPosition position) {
        throw new UnsupportedOperationException("acknowledge");
    }

    /**
     * Says how much of its log the store keeps for this feed, and for how long. Unless told, that
     * is 1 GiB and seven days. It stays so for later feeds of this name.
     *
     * @param bytes size of the files that are kept at most, beside what the store needs itself
     * @throws IllegalStateException if this feed has no name
     */
    void keep(long bytes, Duration time);

    /** Ends the feed. What has a name can go on later. Closing twice does nothing. */
    @Override
    void close();
}
