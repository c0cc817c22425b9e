package dev.logkv.cli.feed;

import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedPosition;
import dev.logkv.LogKV;
import dev.logkv.Snapshot;
import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Prints the batches of a change feed as JSON lines, and acknowledges them. Not thread-safe. */
final class ChangePrinter {

    /** How much of the printed output is acknowledged to the store. */
    enum Acknowledgement {
        /** Nothing: the feed has no name. */
        NONE,

        /** Everything that was printed. */
        ALL,

        /**
         * Only batches followed by at least {@link #READER_BYTES} of output. Later ones may still
         * be in a pipe that breaks.
         */
        LATE
    }

    private static final Duration PATIENCE = Duration.ofMillis(200);

    private static final long ACKNOWLEDGE_NANOS = 1_000_000_000;
    private static final long READER_BYTES = 16 << 20;

    private final Streams streams;
    private final LogKV db;
    private final ChangeFeed feed;
    private final BatchLineWriter lines;
    private final AtomicLong batches = new AtomicLong();

    /** Everything up to this sequence number has been printed. */
    private long printed;

    /** Whether the consumer passed a position to resume from. */
    private final boolean isResumed;

    private final boolean hasPositions;

    /**
     * For late acknowledgement: the next sequence number to acknowledge, and the bytes printed at
     * that point.
     */
    private long markSequence;

    private long markBytes;

    private boolean isStoreNamed;

    /**
     * Creates a printer.
     *
     * @param after the consumer already has everything up to this sequence number
     * @param hasPositions whether commit lines include the feed's position
     */
    ChangePrinter(Streams streams, LogKV db, ChangeFeed feed, long after, boolean hasPositions) {
        this.streams = streams;
        this.db = db;
        this.feed = feed;
        this.lines = BatchLineWriter.ofChanges(streams.out(), db);
        this.isResumed = after > 0 || feed.position().isInsideLoad();
        this.hasPositions = hasPositions;
        this.printed = Math.max(after, feed.sequence());
        this.markSequence = feed.sequence();
    }

    /** Returns how many batches were printed. May be called by any thread. */
    long batches() {
        return batches.get();
    }

    /**
     * Prints all available changes.
     *
     * @param follow whether to wait for more until interrupted
     */
    void print(Acknowledgement acknowledgement, boolean follow) {
        try {
            Snapshot snapshot = feed.snapshot();
            checkSource(snapshot, follow);
            if (snapshot != null) {
                SnapshotLines.write(
                        db, snapshot, lines, /* isExport= */ false, streams::checkInterrupted);
                commit(snapshot.sequence(), snapshot.sequence(), false);
                snapshot.close();
            } else if (isResumed) {
                commit(0, 0, false); // names the source store, even if no change follows
            }
            printChanges(acknowledgement, follow);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Checks whether the source store is itself an incomplete copy. If so, a one-time snapshot
     * fails. A followed or resumed feed only warns, because it can still deliver the missing data.
     */
    private void checkSource(@Nullable Snapshot snapshot, boolean follow) {
        if (snapshot == null) {
            try (Snapshot now = db.snapshot()) {
                AppliedChanges.warnIfIncomplete(db, now, streams);
            }
        } else if (follow) {
            AppliedChanges.warnIfIncomplete(db, snapshot, streams);
        } else {
            AppliedChanges.checkComplete(db, snapshot);
        }
    }

    private void printChanges(Acknowledgement acknowledgement, boolean follow) throws IOException {
        long acknowledged = System.nanoTime();
        while (true) {
            ChangeBatch batch = feed.next();
            if (batch != null && isNew(batch)) {
                printCreatedBuckets(batch.changes());
                if (batch.isContinued()) {
                    // Advance the consumer's sequence number now, because parts of a bulk load do
                    // not.
                    commitUpTo(batch.sequence());
                }
                print(batch);
                commit(batch.sequence(), printed, batch.isContinued());
                printed = batch.isContinued() ? printed : batch.sequence();
            } else if (batch == null && feed.sequence() > printed) {
                printCreatedBuckets(List.of());
                commit(feed.sequence(), printed, false);
                printed = feed.sequence();
            }
            boolean isOver = streams.isInterrupted() || (batch == null && !follow);
            boolean isDue = System.nanoTime() - acknowledged >= ACKNOWLEDGE_NANOS;
            if (batch == null || isOver || isDue) {
                streams.out().flush();
            }
            if (isOver || isDue) {
                acknowledge(acknowledgement);
                db.refresh(); // releases the files that the writer has deleted
                acknowledged = System.nanoTime();
            }
            streams.checkInterrupted();
            if (isOver) {
                return;
            }
            if (batch == null) {
                pause();
            }
        }
    }

    /** Prints a commit line. The first one also has the ID of the store. */
    private void commit(long sequence, long after, boolean isContinued) throws IOException {
        commit(sequence, after, isContinued, hasPositions ? feed.position() : null);
    }

    private void commit(
            long sequence, long after, boolean isContinued, @Nullable FeedPosition position)
            throws IOException {
        lines.commit(sequence, after, isContinued, isStoreNamed ? null : db.storeId(), position);
        isStoreNamed = true;
    }

    /** Prints the new buckets that the next changes do not mention anyway. */
    private void printCreatedBuckets(List<Change> next) throws IOException {
        boolean isPrinted = false;
        for (String name : feed.createdBuckets()) {
            if (!name.equals(AppliedChanges.BUCKET)
                    && next.stream().noneMatch(change -> change.bucket().equals(name))) {
                lines.bucket(name);
                isPrinted = true;
            }
        }
        if (isPrinted && !next.isEmpty() && next.getFirst() instanceof Change.DropBucket) {
            // A drop must be alone in its batch, so commit the bucket creations first. Use the
            // sequence number just before the drop, so that a consumer that resumes there still
            // gets the drop.
            commitUpTo(feed.sequence() - 1);
        }
    }

    /**
     * Prints a commit line for a sequence number, unless the output has already reached it. This
     * separates bucket creations from the batch that follows.
     */
    private void commitUpTo(long sequence) throws IOException {
        if (sequence > printed) {
            commit(sequence, printed, false, null);
            printed = sequence;
        }
    }

    /**
     * Returns whether a batch still has to be printed. The parts of a bulk load carry the sequence
     * number of the preceding batch, so they count as new even if that number has been printed.
     */
    private boolean isNew(ChangeBatch batch) {
        return batch.sequence() > printed || (batch.isContinued() && batch.sequence() == printed);
    }

    /** Prints all changes except those to the source's own replication state. */
    private void print(ChangeBatch batch) throws IOException {
        for (Change change : batch.changes()) {
            if (!change.bucket().equals(AppliedChanges.BUCKET)) {
                lines.change(change);
            }
        }
        batches.incrementAndGet();
    }

    private void acknowledge(Acknowledgement kind) {
        if (kind == Acknowledgement.ALL) {
            feed.acknowledge();
        } else if (kind == Acknowledgement.LATE && lines.bytes() - markBytes >= READER_BYTES) {
            feed.acknowledge(markSequence);
            markSequence = feed.sequence();
            markBytes = lines.bytes();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PATIENCE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
