package dev.logkv.engine.tree.compaction;

import java.util.Locale;

/**
 * Snapshot stripes: the ranges into which snapshots divide the sequence numbers. Stripe {@code i}
 * ends with the i-th snapshot, and stripe 0 is the oldest. A reader sees either all of a stripe or
 * none of it, so for every reader the newest operation on a key shadows the others in its stripe.
 *
 * <p>Sequence numbers after the last snapshot belong to no stripe, because a new snapshot may still
 * be taken at any of them.
 */
public final class Stripes {

    private final long[] snapshots;

    /**
     * @param snapshots sequence numbers, ascending; not empty, because the last is the newest
     *     visible sequence number
     */
    public Stripes(long[] snapshots) {
        if (snapshots.length == 0) {
            throw new IllegalArgumentException(
                    "snapshots is empty; must contain at least the visible sequence number");
        }
        for (int i = 1; i < snapshots.length; i++) {
            if (snapshots[i] < snapshots[i - 1]) {
                throw new IllegalArgumentException(
                        String.format(
                                Locale.ROOT,
                                "snapshots must be ascending, but %,d follows %,d",
                                snapshots[i],
                                snapshots[i - 1]));
            }
        }
        this.snapshots = snapshots.clone();
    }

    /**
     * Returns the stripe of a sequence number, or {@link #count} if it comes after the last
     * snapshot.
     */
    public int of(long sequence) {
        if (sequence <= snapshots[0]) {
            return 0; // the common case
        }
        int low = 1;
        int high = snapshots.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sequence <= snapshots[middle]) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    public int count() {
        return snapshots.length;
    }

    /** Returns the last sequence number of a stripe. */
    public long end(int stripe) {
        return snapshots[stripe];
    }
}
