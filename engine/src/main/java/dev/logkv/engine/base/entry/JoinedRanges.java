package dev.logkv.engine.base.entry;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of keys, stored as coalesced ranges that neither overlap nor touch. Not thread-safe. */
public final class JoinedRanges {

    /** Maps each range's inclusive start to its exclusive end. */
    private final NavigableMap<BucketKey, BucketKey> ends = new TreeMap<>();

    /** Adds the range {@code [from, to)}. */
    public void add(BucketKey from, BucketKey to) {
        if (from.compareTo(to) >= 0) {
            return;
        }
        BucketKey start = from;
        BucketKey end = to;
        Map.Entry<BucketKey, BucketKey> touching = ends.floorEntry(end);
        while (touching != null && touching.getValue().compareTo(start) >= 0) {
            ends.remove(touching.getKey());
            start = touching.getKey().compareTo(start) < 0 ? touching.getKey() : start;
            end = BucketKey.later(end, touching.getValue());
            touching = ends.floorEntry(end);
        }
        ends.put(start, end);
    }

    public void clear() {
        ends.clear();
    }

    /** Returns the number of ranges. */
    public int size() {
        return ends.size();
    }

    public boolean isEmpty() {
        return ends.isEmpty();
    }

    /** Returns whether the set contains a key. */
    public boolean contains(BucketKey place) {
        Map.Entry<BucketKey, BucketKey> before = ends.floorEntry(place);
        return before != null && before.getValue().compareTo(place) > 0;
    }

    /** Returns whether the set contains all of {@code [from, to)}. */
    public boolean containsAll(BucketKey from, BucketKey to) {
        Map.Entry<BucketKey, BucketKey> before = ends.floorEntry(from);
        return before != null && before.getValue().compareTo(to) >= 0;
    }

    /** Returns whether the set overlaps {@code [from, to)}. */
    public boolean containsAny(BucketKey from, BucketKey to) {
        Map.Entry<BucketKey, BucketKey> before = ends.lowerEntry(to);
        return before != null && before.getValue().compareTo(from) > 0;
    }

    /** Returns the ranges in key order, each as its inclusive start and exclusive end. */
    public Iterable<Map.Entry<BucketKey, BucketKey>> all() {
        return ends.entrySet();
    }
}
