package dev.logkv.server.rank;

import dev.logkv.Range;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain RankTree rank trees} of one {@linkplain dev.logkv.server.lane.Lane lane}. The
 * trees' counts must always match the data that commands see in the {@link Overlay}, including
 * uncommitted writes.
 *
 * <p>Commands therefore report their changes, and a journal reverses the changes of a savepoint
 * that is rolled back. A follower gets its changes from {@link ReplicatedChanges}. Whenever a
 * change is not known exactly, the trees that it may affect are dropped. Not thread-safe.
 */
public final class RankIndex extends RankView implements Overlay.Journal {
    /** The estimated heap size of a change without the content of its key. */
    static final int CHANGE_BYTES = 80;

    private static final int RESULTS_MAX = 1024;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Change(long version, long id, byte[] key, int change) {}

    private record Result(long id, Target target, Span span) {}

    private final Overlay overlay;
    private final Trees trees;

    /**
     * The current request's changes, for rollback. Sets without a tree are included, because the
     * request may still build their tree.
     */
    private List<Change> journal = new ArrayList<>();

    private long journalBytes;

    /**
     * The ids of sets whose changes are missing from the journal, because the current request
     * created the set or the journal was full. A rollback drops their trees.
     */
    private final Set<Long> unjournaled = new TreeSet<>();

    /**
     * The results of the current request's rank queries since its last change, or null. {@link
     * #frozen} includes them in its view.
     */
    private @Nullable List<Result> results;

    /**
     * Increases whenever the data may have changed. A tree records the version of its last change.
     */
    private long version;

    private long roundVersion;
    private @Nullable ReplicatedChanges replicated;

    /**
     * The sequence number of this round's snapshot, or {@link Long#MAX_VALUE} if only the lane
     * writes to the store.
     */
    private long sequence = Long.MAX_VALUE;

    public RankIndex(RankCache cache, Overlay overlay) {
        this.overlay = overlay;
        trees = new Trees(cache);
        overlay.setJournal(this);
    }

    /**
     * Subscribes to a replica's commits, if it supports that, to keep the trees current on a
     * follower.
     *
     * @param bucket the name of the scores bucket
     * @param onBacklog called on any thread when many changes are queued; it must schedule a round
     */
    public void follow(Replica replica, String bucket, Runnable onBacklog) {
        var changes = new ReplicatedChanges(trees, replica.store(), bucket, onBacklog);
        replica.observe(changes);
        replicated = changes;
    }

    /**
     * Updates or drops the trees, so that they match the data of a new round.
     *
     * @param writes false if something other than the lane changes the store
     */
    public void beginRound(boolean writes) {
        long previous = sequence;
        sequence = writes ? Long.MAX_VALUE : overlay.sequence();
        markChanged();
        if (replicated != null) {
            replicated.applyUpTo(sequence, version);
            replicated.setFollowing(!writes);
        } else if (sequence != previous) {
            trees.drop(Range.all());
        }
        roundVersion = version;
    }

    /** Drops the trees that count writes of the current round, because its commit has failed. */
    public void discardRound() {
        trees.in(Range.all()).stream()
                .filter(tree -> tree.isNewerThan(roundVersion))
                .forEach(RankTree::drop);
    }

    @Override
    public void count(long id, byte[] key, int change) {
        RankTree tree = trees.get(id);
        markChanged();
        if (journalBytes < trees.changeBytesMax() && !unjournaled.contains(id)) {
            journalBytes += (long) CHANGE_BYTES + key.length;
            journal.add(new Change(version, id, key, change));
        } else {
            unjournaled.add(id);
        }
        if (tree != null) {
            tree.count(key, change, version);
        }
    }

    @Override
    public void markNew(long id) {
        markChanged();
        unjournaled.add(id);
    }

    @Override
    public void drop(Range deleted) {
        markChanged();
        trees.drop(deleted);
    }

    @Override
    public long position() {
        return version;
    }

    @Override
    public void rollBackTo(long position) {
        if (version == position) {
            return;
        }
        markChanged();
        unjournaled.forEach(trees::drop);
        while (!journal.isEmpty() && journal.getLast().version() > position) {
            RankTree tree = trees.get(journal.getLast().id());
            Change last = journal.removeLast();
            if (tree != null) {
                tree.count(last.key(), -last.change(), version);
            }
        }
    }

    @Override
    public void endRequest() {
        journal = journalBytes == 0 ? journal : new ArrayList<>();
        journalBytes = 0;
        unjournaled.clear();
        results = null;
    }

    /**
     * Returns a read-only view of the current state, for a read with a large reply that runs again
     * later on a snapshot. The trees may have changed by then, so the view includes the query
     * results of the read's first run.
     */
    @Override
    public RankView frozen() {
        return viewAt(version, results(), () -> {});
    }

    /**
     * Returns a read-only view of the data before the current round.
     *
     * @param beforeLongScan runs before a query scans many keys because it lacks a tree, and may
     *     throw
     */
    public RankView beforeRound(Runnable beforeLongScan) {
        return viewAt(roundVersion, List.of(), beforeLongScan);
    }

    @Override
    public RankView forRehearsal() {
        return new RankView() {
            @Override
            Span find(KeyRanks set, Target target) {
                Span span = trees.find(set, target, Long.MAX_VALUE);
                if (span.isLong()) {
                    // End the dry run. The lane divides the leaf when it runs the request.
                    throw new Postponed(Reason.RANK_TREE);
                }
                if (span.count() > 0) {
                    // Load all keys of the leaf, since the real run may read them.
                    var _ = set.keysIn(span);
                }
                return span;
            }
        };
    }

    @Override
    boolean hasTree(long id) {
        RankTree tree = trees.get(id);
        return tree != null && tree.isMostlyBuilt();
    }

    @Override
    @Nullable Span find(KeyRanks set, Target target) {
        RankTree tree = trees.get(set.id());
        if (tree == null) {
            tree = trees.add(set.id());
            tree.unseenSequence = replicated == null ? -1 : replicated.lastSequence();
        }
        if (mayBegin(tree)) {
            tree.begin(set.size(), version);
        }
        Span span = tree.find(target, version);
        if (span == null || span.isLarge()) {
            // For an unjournaled set, divide the leaf now instead of suspending (parking) the
            // request. Parking rolls the request back, which would drop the tree on every attempt.
            boolean mayPark = CacheOnly.isActive() && !unjournaled.contains(set.id());
            span = new Division(this, set, tree, target).runOrPark(overlay, mayPark);
        }
        if (span != null && span.count() > 0 && tree.wantsList(span)) {
            tree.attach(set.keysIn(span));
            span = tree.find(target, version);
        }
        if (span != null && results().size() < RESULTS_MAX) {
            results().add(new Result(set.id(), target, span));
        }
        return span;
    }

    /**
     * Returns whether a tree may be initialized from this round's snapshot. The snapshot must
     * contain all commits that began before the tree was created, because the tree is not told of
     * them.
     */
    boolean mayBegin(RankTree tree) {
        return sequence > tree.unseenSequence;
    }

    private List<Result> results() {
        if (results == null) {
            results = new ArrayList<>();
        }
        return results;
    }

    private void markChanged() {
        version++;
        results = null;
    }

    private RankView viewAt(long viewVersion, List<Result> known, Runnable beforeLongScan) {
        return new RankView() {
            @Override
            Span find(KeyRanks set, Target target) {
                for (Result result : known) {
                    if (result.id() == set.id() && result.target().isSameAs(target)) {
                        return result.span();
                    }
                }
                Span span = trees.find(set, target, viewVersion);
                if (span.isLong()) {
                    beforeLongScan.run();
                }
                return span;
            }
        };
    }
}
