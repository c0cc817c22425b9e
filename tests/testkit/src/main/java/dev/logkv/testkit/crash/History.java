package dev.logkv.testkit.crash;

import dev.logkv.testkit.fs.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ordered writes of a crash workload, and which of them are acknowledged and durable.
 *
 * <p><em>Point</em> {@code n} is the state after the first {@code n} writes. A store may recover to
 * any point up to the last write begun. It must reach at least the last acknowledged write after a
 * process crash, and the last durable write after a power loss.
 */
public final class History {

    /**
     * @param sequence the sequence number of the write's last operation
     * @param changes the write, or null if a bucket was created or dropped
     */
    private record Point(StoreState state, long sequence, @Nullable List<Change> changes) {}

    private final List<Point> points = new ArrayList<>();
    private final Set<String> keys = new TreeSet<>();
    private final HistoryListener listener;
    private int acknowledged;
    private int durable;
    private int copiedAt = -1;

    /** Starts the history of a new store. */
    public History() {
        this(HistoryListener.NONE);
    }

    /** Starts the history of a new store and reports its changes to a listener. */
    public History(HistoryListener listener) {
        this.listener = listener;
        points.add(new Point(StoreState.EMPTY, 0, null));
    }

    /** Returns the history of a store that recovered to a point, with every write durable. */
    public History upTo(int point) {
        return upTo(point, point);
    }

    /**
     * Returns the history of a store that is about to recover to a point.
     *
     * @param durablePoint the point that must survive a power loss until the recovery completes
     */
    public History upTo(int point, int durablePoint) {
        History recovered = new History();
        recovered.points.addAll(points.subList(1, point + 1));
        recovered.keys.addAll(keys);
        recovered.acknowledged = point;
        recovered.durable = Math.min(point, durablePoint);
        recovered.copiedAt = copiedAt;
        return recovered;
    }

    /** Records the start of a write and returns its point, which a crash may leave from now on. */
    public int begin(List<Change> changes, long nowMillis) {
        changes.forEach(change -> keys.add(change.key()));
        listener.writing(changes);
        return begin(last().state().with(changes, nowMillis), changes.size(), changes);
    }

    /** Records the start of a bucket creation, which takes two sequence numbers. */
    public int beginCreate(String bucket) {
        listener.creating(bucket);
        return begin(last().state().withBucket(bucket), 2, null);
    }

    /**
     * Records the start of a bucket drop, which takes two sequence numbers: for the name and the
     * contents.
     */
    public int beginDrop(String bucket) {
        listener.dropping(bucket);
        return begin(last().state().withoutBucket(bucket), 2, null);
    }

    private int begin(StoreState state, int operations, @Nullable List<Change> changes) {
        points.add(new Point(state, last().sequence() + operations, changes));
        return begun();
    }

    /** Records that the write that leads to a point has returned. */
    public void acknowledge(int point, boolean isDurable) {
        acknowledged = Math.max(acknowledged, point);
        if (isDurable) {
            durable = Math.max(durable, point);
        }
        listener.promised(acknowledged, durable);
    }

    /** Records that all acknowledged writes are durable. */
    void synced() {
        durable = acknowledged;
        listener.promised(acknowledged, durable);
    }

    /** Records a checkpoint of all acknowledged writes. */
    void copied() {
        copiedAt = acknowledged;
    }

    /** Returns the point of the checkpoint, or -1 if none was acknowledged. */
    int copiedAt() {
        return copiedAt;
    }

    /** Removes the last write, which the store rejected without writing anything. */
    void takeBack() {
        if (acknowledged == begun()) {
            throw new IllegalStateException("point " + begun() + " was acknowledged");
        }
        takeBackTo(begun() - 1);
    }

    /**
     * Records that the store opened at a sequence number. This settles whether failed writes took
     * effect, and makes all recovered writes durable.
     */
    void cameUpAt(long sequence) {
        int point = pointOf(sequence);
        if (point < acknowledged) {
            throw new AssertionError(
                    "came up with sequence number %s, at point %s, and %s were acknowledged"
                            .formatted(sequence, point, acknowledged));
        }
        takeBackTo(point);
        acknowledged = point;
        durable = point;
        listener.promised(acknowledged, durable);
    }

    /** Removes all writes after a point, acknowledged or not. The caller may record them again. */
    public void takeBackTo(int point) {
        listener.takenBackTo(point);
        points.subList(point + 1, points.size()).clear();
        acknowledged = Math.min(acknowledged, point);
        durable = Math.min(durable, point);
    }

    private Point last() {
        return points.getLast();
    }

    /** Returns the newest point. */
    public int begun() {
        return points.size() - 1;
    }

    public int acknowledged() {
        return acknowledged;
    }

    public int durable() {
        return durable;
    }

    /** Returns the minimum point that must survive a crash. */
    int promised(boolean processDeath) {
        return processDeath ? acknowledged : durable;
    }

    /** Returns a fingerprint of the guarantees that a recovery must meet. */
    public long obligations() {
        return Page.mix(Page.mix(Page.mix(acknowledged, durable), copiedAt), last().sequence());
    }

    /**
     * Returns the point that ends at a sequence number, or -1 if there is none, as in the middle of
     * a batch.
     */
    public int pointOf(long sequence) {
        for (int point = 0; point < points.size(); point++) {
            if (points.get(point).sequence() == sequence) {
                return point;
            }
        }
        return -1;
    }

    public long sequence(int point) {
        return points.get(point).sequence();
    }

    /** Returns the live entries at a point, by bucket. */
    public SortedMap<String, SortedMap<String, String>> readable(int point, long nowMillis) {
        return points.get(point).state().readableAt(nowMillis);
    }

    Set<String> bucketNames() {
        return last().state().bucketNames();
    }

    /** Returns all keys that were ever written. */
    public Set<String> keys() {
        return keys;
    }

    /**
     * Returns the write to issue after recovery to a point. It has the length of the first lost
     * write but different values, so that leftovers of later lost records would line up after it.
     */
    public List<Change> next(int point) {
        return again(point).stream().map(Change::inUpperCase).toList();
    }

    /**
     * Returns the first lost write, as a retry would repeat it. A leftover page of the old record
     * then matches the pages of the new one. Returns a fixed put if there is no such write to
     * repeat.
     */
    List<Change> again(int point) {
        List<Change> lost = point < begun() ? points.get(point + 1).changes() : null;
        Set<String> buckets = points.get(point).state().bucketNames();
        boolean possible =
                lost != null
                        && lost.stream()
                                .map(Change::bucket)
                                .allMatch(name -> name.isEmpty() || buckets.contains(name));
        return possible && lost != null ? lost : List.of(Change.put("next", "value"));
    }
}
