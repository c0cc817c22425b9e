package dev.logkv.engine.store;

import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedLost;
import dev.logkv.FeedPosition;
import dev.logkv.LogKVException;
import dev.logkv.Snapshot;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.task.Queues;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.store.feed.FeedHold;
import dev.logkv.engine.store.feed.FeedLosses;
import dev.logkv.engine.store.feed.FeedPoint;
import dev.logkv.engine.store.feed.FeedReader;
import dev.logkv.engine.store.read.Health;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link ChangeFeed}. It reads several batches ahead from the log whenever
 * its buffer is empty. The feed's <i>hold</i> is a file that records its acknowledged position, and
 * stops the store from deleting the log after that position. Thread-safe.
 */
final class StoreFeed implements ChangeFeed {

    /**
     * The read-ahead limit, large enough to amortize the handoff to an engine thread over many
     * batches.
     */
    private static final long AHEAD_BYTES = 1 << 20;

    /** The limit of {@link #nextBatches}. */
    private static final int BATCHES_MAX = 2_000;

    /** The initial polling interval in milliseconds; it doubles while no batch arrives. */
    private static final long POLL_MILLIS_MIN = 1;

    private static final long POLL_MILLIS_MAX = 20;

    /**
     * The maximum time to wait for the store's next fsync between two polls, if this process is the
     * writer. The wait doubles up to this limit. Each fsync resets it to the minimum, because a
     * bulk load becomes visible only some time after its fsync.
     */
    private static final long SYNC_WAIT_MILLIS_MAX = 2_000;

    /** The cap on the timeout of one call: a year. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    /** The cap on the retention time: a hundred years. */
    private static final Duration KEPT_MAX = Duration.ofDays(36_500);

    /** The interval at which an unnamed feed saves its position in its hold. */
    private static final long MOVED_MILLIS = 600_000;

    private static final List<String> NO_BUCKETS = List.of();

    private final StoreParts parts;
    private final @Nullable StoreReader storeReader;
    private final FeedReader reader;
    private final @Nullable Snapshot snapshot;
    private final UUID storeId;

    /**
     * Retains the log for this feed. Null for an unnamed feed in a directory that this process
     * cannot write to.
     */
    private final @Nullable FeedHold hold;

    private final FileAction unlock;
    private final UnacknowledgedPositions passed = new UnacknowledgedPositions();
    private final Queue<FeedReader.Found> ahead = Queues.failureAtomic();

    /** Buckets created since {@link #next} last returned. */
    private List<String> pending = NO_BUCKETS;

    private List<String> created = List.of();

    /** The names of the buckets whose changes are returned, or null for all. */
    private @Nullable Set<String> selected;

    /** The resume point after the last batch returned. */
    private FeedPoint point;

    private long sequence;

    /**
     * The last sequence number delivered to the consumer. Once the hold has moved past this number,
     * no delivered change awaits acknowledgement.
     */
    private long givenSequence;

    /** The exception that ended this feed because its changes are no longer available, or null. */
    private @Nullable FeedLost lost;

    private boolean isClosed;

    /**
     * Held by an engine thread while it uses the feed's files. The store cannot use the feed's own
     * monitor to close them, because the consumer holds that while it waits for an engine thread.
     */
    private final Object files = new Object();

    /** Whether the feed's files are closed. Guarded by {@link #files}. */
    private boolean isReleased;

    private final Consumer<StoreFeed> onRelease;

    /** File I/O to run on an engine thread. */
    @FunctionalInterface
    interface FileAction {
        void run() throws IOException;
    }

    /**
     * Creates a feed.
     *
     * @param storeReader null if the store is open for writing
     * @param reader closed with the feed
     * @param afterSequence the sequence number of the last operation before the feed starts
     * @param snapshot closed with the feed, or null
     * @param unlock releases the lock on the feed's name; may be called twice
     * @param onRelease receives the feed when its files are closed
     */
    StoreFeed(
            StoreParts parts,
            @Nullable StoreReader storeReader,
            FeedReader reader,
            long afterSequence,
            @Nullable Snapshot snapshot,
            @Nullable FeedHold hold,
            FileAction unlock,
            Consumer<StoreFeed> onRelease) {
        this.onRelease = onRelease;
        this.parts = parts;
        this.storeReader = storeReader;
        this.reader = reader;
        this.storeId = parts.checkpointer().id();
        this.point = reader.point();
        this.sequence = afterSequence;
        this.snapshot = snapshot;
        this.hold = hold;
        this.unlock = unlock;
    }

    /** Moves to the start of the feed, once the log before it is durable. */
    synchronized void skip() {
        run("changes", reader::skip);
        point = reader.point();
    }

    @Override
    public @Nullable Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public synchronized ChangeFeed only(String... buckets) {
        checkOpen();
        if (buckets.length == 0) {
            throw new IllegalArgumentException("a feed needs at least 1 bucket");
        }
        selected = Set.copyOf(List.of(buckets));
        return this;
    }

    @Override
    public synchronized @Nullable ChangeBatch next() {
        return deliver(poll());
    }

    private synchronized <T extends @Nullable Object> T deliver(T batch) {
        created = pending;
        pending = NO_BUCKETS;
        return batch;
    }

    private synchronized @Nullable ChangeBatch poll() {
        checkOpen();
        if (lost != null) {
            throw lost;
        }
        while (true) {
            if (ahead.isEmpty()) {
                run("changes", this::readAhead);
            }
            if (ahead.isEmpty()) {
                moveTo(reader.point());
                return null;
            }
            ChangeBatch batch = take();
            if (batch != null) {
                return batch;
            }
        }
    }

    /** Removes the first buffered batch, and returns its selected part or null. */
    private @Nullable ChangeBatch take() {
        FeedReader.Found found = ahead.element();
        // Remove the batch from the buffer last. The two calls before that allocate, and
        // running out of memory must not lose the batch.
        ChangeBatch batch = select(found.batch());
        note(found);
        ahead.remove();
        moveTo(found.end());
        if (batch != null) {
            givenSequence = point.sequence();
        }
        return batch;
    }

    private void moveTo(FeedPoint next) {
        point = next;
        sequence = Math.max(sequence, point.sequence());
    }

    /**
     * Records a batch's end position, for a later acknowledgement. Also records the buckets that
     * the batch created.
     */
    private void note(FeedReader.Found found) {
        if (hold != null && hold.isNamed()) {
            passed.add(found.end().log());
        }
        ChangeBatch batch = found.batch();
        if (!found.created().isEmpty()) {
            pending =
                    Stream.concat(pending.stream(), found.created().stream())
                            .filter(name -> selected == null || selected.contains(name))
                            .toList();
        }
        if (!pending.isEmpty()
                && batch != null
                && batch.changes().getFirst() instanceof Change.DropBucket drop) {
            pending = pending.stream().filter(name -> !name.equals(drop.bucket())).toList();
        }
    }

    /** Returns the part of a batch that concerns the selected buckets, or null if none does. */
    private @Nullable ChangeBatch select(@Nullable ChangeBatch batch) {
        Set<String> buckets = selected;
        if (batch == null || buckets == null) {
            return batch;
        }
        List<Change> changes =
                batch.changes().stream().filter(each -> buckets.contains(each.bucket())).toList();
        return changes.isEmpty()
                ? null
                : new ChangeBatch(batch.sequence(), batch.time(), changes, batch.isContinued());
    }

    private void readAhead() throws IOException {
        try {
            reader.read(ahead, AHEAD_BYTES, parts.environment().scheduler().millis());
        } catch (LogKVException.Corruption cause) {
            throw FeedLosses.withRemedy(cause);
        }
        if (ahead.isEmpty() && storeReader != null && storeReader.isPathSwitched()) {
            throw LogGap.ofReplaced(point.log());
        }
        long now = parts.environment().clock().millis();
        if (hold != null && !hold.isNamed() && Math.abs(now - hold.movedMillis()) > MOVED_MILLIS) {
            hold.acknowledge(point.log(), now); // shows that the feed is still open
        } else if (ahead.isEmpty()) {
            skipUnseen();
        }
    }

    /**
     * Moves the hold past log records that give the consumer no batch to acknowledge: bucket
     * creations, and changes to unselected buckets. Otherwise an idle feed would fail with {@link
     * FeedLost} once those records exceed its retention limits.
     */
    private void skipUnseen() throws IOException {
        if (hold != null && hold.isNamed() && pending.isEmpty()) {
            long held = hold.from().nextSequence() - 1;
            if (givenSequence <= held && held < point.sequence()) {
                hold.skipTo(point.log(), parts.environment().clock().millis());
                passed.clear();
            }
        }
    }

    @Override
    public @Nullable ChangeBatch next(Duration timeout) throws InterruptedException {
        return deliver(await(timeout));
    }

    @Override
    public List<ChangeBatch> nextBatches(Duration timeout) throws InterruptedException {
        var batches = new ArrayList<ChangeBatch>(BATCHES_MAX);
        ChangeBatch first = await(timeout);
        if (first != null) {
            batches.add(first);
            takeBuffered(batches);
        }
        return deliver(batches);
    }

    /** Adds the batches that need no I/O, whose failure would lose the earlier ones. */
    private synchronized void takeBuffered(List<ChangeBatch> batches) {
        try {
            while (!ahead.isEmpty() && batches.size() < BATCHES_MAX) {
                ChangeBatch batch = take();
                if (batch != null) {
                    batches.add(batch);
                }
            }
        } catch (OutOfMemoryError e) {
            // The next call returns the rest.
        }
    }

    private @Nullable ChangeBatch await(Duration timeout) throws InterruptedException {
        ChangeBatch ready = poll();
        if (ready != null || !timeout.isPositive()) {
            return ready;
        }
        if (storeReader != null) {
            return pollUntil(timeout);
        }
        try {
            parts.groupCommit().beginAwait();
            return pollUntil(timeout);
        } finally {
            parts.groupCommit().endAwait();
        }
    }

    private @Nullable ChangeBatch pollUntil(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + min(timeout, TIMEOUT_MAX).toNanos();
        long pause = POLL_MILLIS_MIN;
        long syncWait = POLL_MILLIS_MIN;
        while (true) {
            CountDownLatch synced = parts.writePath().syncWatch().next();
            ChangeBatch batch = poll();
            long left = end - System.nanoTime();
            if (batch != null || left <= 0) {
                return batch;
            }
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(left) + 1;
            Thread.sleep(Math.min(pause, leftMillis));
            if (storeReader == null) {
                long millis = Math.min(syncWait, leftMillis) - pause;
                syncWait =
                        synced.await(millis, TimeUnit.MILLISECONDS)
                                ? POLL_MILLIS_MIN
                                : Math.min(2 * syncWait, SYNC_WAIT_MILLIS_MAX);
            }
            pause = Math.min(2 * pause, POLL_MILLIS_MAX);
        }
    }

    @Override
    public synchronized long sequence() {
        return sequence;
    }

    @Override
    public synchronized FeedPosition position() {
        return point.in(storeId);
    }

    @Override
    public synchronized List<String> createdBuckets() {
        if (!created.isEmpty()) {
            givenSequence = point.sequence();
        }
        return created;
    }

    @Override
    public synchronized void acknowledge() {
        FeedHold known = known();
        passed.clear();
        acknowledge(known, point.log());
    }

    @Override
    public synchronized void acknowledge(long upTo) {
        FeedHold known = known();
        if (upTo > sequence) {
            throw new IllegalArgumentException(
                    "the feed has only reached sequence number %s; cannot acknowledge %s"
                            .formatted(sequence, upTo));
        }
        LogPosition place = passed.take(upTo);
        if (place != null) {
            acknowledge(known, place);
        }
    }

    @Override
    public synchronized void acknowledge(FeedPosition upTo) {
        int order = upTo.compareTo(position());
        if (order > 0) {
            throw new IllegalArgumentException(
                    "the feed is at %s, and has not reached %s".formatted(position(), upTo));
        } else if (order == 0) {
            acknowledge();
        } else {
            acknowledge(upTo.sequence());
        }
    }

    private void acknowledge(FeedHold known, LogPosition place) {
        long now = parts.environment().clock().millis();
        run("acknowledge", () -> known.acknowledge(place, now));
    }

    @Override
    public synchronized void keep(long bytes, Duration time) {
        FeedHold known = known();
        run("keep", () -> known.limit(bytes, min(time, KEPT_MAX).toMillis()));
    }

    /**
     * Runs file I/O on an engine thread. On {@link FeedLost}, releases the lock on the feed's name,
     * so that the consumer can reopen the name before it closes this feed.
     */
    private void run(String name, FileAction action) {
        try {
            StoreFeeds.run(parts, name, () -> useFiles(action));
        } catch (FeedLost e) {
            lost = e;
            Cleanup.after(e, () -> StoreFeeds.run(parts, name, unlock));
            throw e;
        }
    }

    private void useFiles(FileAction action) throws IOException {
        synchronized (files) {
            if (isReleased) {
                throw Health.closedException(null);
            }
            action.run();
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Returns the hold of this feed, and throws if the feed is closed or has no name. */
    private FeedHold known() {
        checkOpen();
        if (hold == null || !hold.isNamed()) {
            throw new IllegalStateException(
                    "this feed has no name: keep its position(), and resume with changesAfter");
        }
        return hold;
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("the feed is closed");
        }
        parts.health().checkOpen();
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        parts.writePath().syncWatch().wakeReaders();
        if (snapshot != null) {
            snapshot.close();
        }
        StoreFeeds.run(
                parts,
                "close-feed",
                () -> {
                    Cleanup cleanup = new Cleanup();
                    if (hold != null) {
                        cleanup.run(hold::end);
                    }
                    if (lost == null) {
                        cleanup.run(this::skipUnseen);
                    }
                    cleanup.run(this::release);
                    cleanup.finish();
                });
    }

    /** Closes the feed's files and unlocks its name. Idempotent; engine threads only. */
    void release() throws IOException {
        synchronized (files) {
            Cleanup cleanup = new Cleanup();
            if (!isReleased) {
                isReleased = true;
                cleanup.run(reader::close);
            }
            cleanup.run(unlock::run);
            cleanup.finish();
            onRelease.accept(this);
        }
    }
}
