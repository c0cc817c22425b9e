package dev.logkv.testkit.model;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.testkit.model.ModelSession.Handle;
import dev.logkv.testkit.model.StoreOperation.Following;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A read-only store that follows the writer of a {@link ModelRun}, with at most one snapshot. */
final class ModelFollower {

    /**
     * A state visible to the follower: its sequence number, its buckets by slot, and a scan
     * function.
     */
    private record Shown(
            long sequence, Map<Integer, Handle> handles, BiFunction<Bucket, Range, Cursor> scan) {}

    private final ModelSession session;
    private @Nullable LogKV store;
    private @Nullable Snapshot snapshot;
    private @Nullable Shown latest;
    private @Nullable Shown pinned;

    ModelFollower(ModelSession session) {
        this.session = session;
    }

    void apply(Following following) {
        switch (following) {
            case StoreOperation.Refresh(boolean takesSnapshot) -> refresh(takesSnapshot);
            case StoreOperation.FollowerScan(boolean ofSnapshot, int bucket, RangeShape range) ->
                    scan(ofSnapshot ? pinned : latest, bucket, range);
        }
    }

    private void refresh(boolean takesSnapshot) {
        if (store == null) {
            store = session.home.openReadOnly();
        }
        store.refresh();
        long sequence = session.model.sequence();
        session.answers.checkEqual("sequence of the follower", sequence, store.stats().sequence());
        Map<Integer, Handle> handles = handlesOf(store);
        latest = new Shown(sequence, handles, Bucket::scan);
        if (takesSnapshot) {
            closeSnapshot();
            Snapshot taken = store.snapshot();
            snapshot = taken;
            pinned = new Shown(sequence, handles, taken::scan);
        }
    }

    private Map<Integer, Handle> handlesOf(LogKV follower) {
        Map<Integer, Handle> handles = new HashMap<>();
        handles.put(0, new Handle(follower, ModelStore.DEFAULT));
        for (int slot = 1; slot < session.handles(); slot++) {
            String name = RandomOperations.BUCKETS.get(slot);
            Integer id = session.model.idOf(name);
            if (id != null) {
                handles.put(
                        slot, new Handle(Objects.requireNonNull(follower.findBucket(name)), id));
            }
        }
        return handles;
    }

    private void scan(@Nullable Shown shown, int slot, RangeShape range) {
        Handle handle = shown == null ? null : shown.handles.get(slot);
        if (shown != null && handle != null) {
            try (Cursor cursor = shown.scan.apply(handle.bucket(), range.toRange(session.keys))) {
                CheckedCursor.of(cursor, session, handle.model(), range, shown.sequence)
                        .moveToEnd();
            }
        }
    }

    private void closeSnapshot() {
        if (snapshot != null) {
            snapshot.close();
        }
        snapshot = null;
        pinned = null;
    }

    /** Closes the follower, if it is open. The next refresh opens another one. */
    void close() {
        closeSnapshot();
        if (store != null) {
            store.close();
        }
        store = null;
        latest = null;
    }
}
