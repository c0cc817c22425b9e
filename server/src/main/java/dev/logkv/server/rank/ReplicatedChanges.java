package dev.logkv.server.rank;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Write;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes a leader's changes to a follower's rank trees. A commit does not say whether a key
 * existed, so the thread that applies it looks that up first, for the sets that have a tree. The
 * results wait in a queue until the lane (the store's command executor) begins a round (a batch of
 * commands) whose snapshot contains the commit. Thread-safe.
 */
final class ReplicatedChanges implements Replica.Observer {
    /** The queue size above which the lane is asked to run a round, which drains the queue. */
    private static final int BACKLOG_BYTES = 64 << 10;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Change(long sequence, RankTree tree, byte[] key, int change) {
        long bytes() {
            return (long) RankIndex.CHANGE_BYTES + key.length;
        }
    }

    private final Trees trees;
    private final LogKV store;
    private final String bucket;
    private final Runnable onBacklog;
    private final Queue<Change> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong lastSequence = new AtomicLong(-1);

    /** Whether the replica is a follower. A leader's commands update the trees themselves. */
    private volatile boolean isFollowing;

    ReplicatedChanges(Trees trees, LogKV store, String bucket, Runnable onBacklog) {
        this.trees = trees;
        this.store = store;
        this.bucket = bucket;
        this.onBacklog = onBacklog;
    }

    void setFollowing(boolean follows) {
        isFollowing = follows;
    }

    /**
     * Returns the store's sequence number at the start of the latest commit. Every later commit
     * queues its changes for the trees that exist now.
     */
    long lastSequence() {
        return lastSequence.get();
    }

    /**
     * Applies to the trees the queued changes that a snapshot contains. Runs on the lane's thread.
     */
    void applyUpTo(long sequence, long version) {
        while (!queue.isEmpty() && queue.element().sequence() < sequence) {
            Change next = queue.remove();
            queuedBytes.addAndGet(-next.bytes());
            next.tree().count(next.key(), next.change(), version);
        }
    }

    @Override
    public void beforeApply(long sequence, List<Effects.Changes> changes) {
        lastSequence.accumulateAndGet(sequence, Math::max);
        if (!isFollowing || trees.isEmpty()) {
            return;
        }
        try {
            for (Effects.Changes each : changes) {
                if (each.bucket().equals(bucket)) {
                    add(sequence, each, store.bucket(bucket));
                }
            }
        } catch (RuntimeException _) {
            // Drop all trees. The next query will hit the same read failure, and report it.
            trees.drop(Range.all());
        }
        if (queuedBytes.get() > BACKLOG_BYTES) {
            onBacklog.run();
        }
    }

    @Override
    public void applyFailed() {
        // The commit will never appear in a snapshot, so new trees must not wait for it.
        lastSequence.decrementAndGet();
        trees.drop(Range.all());
    }

    private void add(long sequence, Effects.Changes changes, Bucket stored) {
        List<Range> ranges =
                changes.deletedRanges().stream().filter(each -> !trees.in(each).isEmpty()).toList();
        for (Range range : ranges) {
            try (Cursor cursor = stored.scan(range)) {
                // Limit the scanned keys: the queue's limit does not bound this scan, because keys
                // of sets without a tree are not queued.
                for (long left = trees.changeBytesMax() / RankIndex.CHANGE_BYTES;
                        cursor.next();
                        left--) {
                    if (left == 0) {
                        trees.drop(range);
                        break;
                    }
                    add(sequence, cursor.key(), -1);
                }
            }
        }
        for (Write write : changes.writes()) {
            byte[] key = write.key();
            if (trees.get(Trees.idOf(key)) != null) {
                boolean existed =
                        ranges.stream().noneMatch(range -> range.contains(key))
                                && stored.get(key) != null;
                if (existed == (write.value() == null)) {
                    add(sequence, key, existed ? -1 : 1);
                }
            }
        }
    }

    private void add(long sequence, byte[] storedKey, int change) {
        RankTree tree = trees.get(Trees.idOf(storedKey));
        if (tree != null && queuedBytes.get() > trees.changeBytesMax()) {
            tree.drop();
        } else if (tree != null) {
            byte[] key = Arrays.copyOfRange(storedKey, Long.BYTES, storedKey.length);
            var added = new Change(sequence, tree, key, change);
            queuedBytes.addAndGet(added.bytes());
            queue.add(added);
        }
    }
}
