package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.BucketKey;

/**
 * A skip hint: a key range in which a scan found no live key, so that later scans can skip it.
 *
 * <p>A gap is a fact about the store's contents at one sequence number, not about its files, so it
 * survives flushes and compactions. Later writes do not invalidate it: a reader skips only the
 * operations up to that number. Immutable, except for two statistics that tolerate races.
 */
public final class Gap {

    /** Approximate heap bytes of a gap and its map entry, without the keys. */
    private static final int OBJECT_BYTES = 180;

    final BucketKey from;

    /** The upper bound of the range, exclusive. */
    final BucketKey to;

    final long sequence;

    /**
     * The time by which all entries that the scan skipped as expired had expired. The gap is valid
     * only for readers at or past this time.
     */
    final long expiryMillis;

    /** About how many entries a scan would step over without this gap. */
    final long entries;

    /** Steps that scans have wasted because this gap is out of date. */
    int waste;

    /**
     * The gap's usefulness; the gaps with the least credit are evicted first. Each use resets it to
     * {@link #entries}, and each eviction pass halves it.
     */
    long credit;

    Gap(BucketKey from, BucketKey to, long sequence, long expiryMillis, long entries) {
        this.from = from;
        this.to = to;
        this.sequence = sequence;
        this.expiryMillis = expiryMillis;
        this.entries = entries;
        this.credit = entries;
    }

    /** Returns a gap for a range in which a transaction's own deletions hide all stored entries. */
    public static Gap hidden(BucketKey from, BucketKey to) {
        return new Gap(from, to, Long.MAX_VALUE, Long.MIN_VALUE, 0);
    }

    /** Returns the bound at which a scan enters this gap. */
    BucketKey start(boolean reversed) {
        return reversed ? to : from;
    }

    /** Returns the bound at which a scan leaves this gap. */
    BucketKey end(boolean reversed) {
        return reversed ? from : to;
    }

    /** Returns a part of this gap, which is assumed to have half of its entries. */
    Gap part(BucketKey partFrom, BucketKey partTo) {
        return partFrom.equals(from) && partTo.equals(to)
                ? this
                : new Gap(partFrom, partTo, sequence, expiryMillis, entries / 2);
    }

    long bytes() {
        return (long) OBJECT_BYTES + from.key().length + to.key().length;
    }
}
