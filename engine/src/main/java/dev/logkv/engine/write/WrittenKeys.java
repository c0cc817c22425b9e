package dev.logkv.engine.write;

import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.JoinedRanges;
import dev.logkv.engine.read.ReadSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** What some writes change, as far as that is known before they are written. For one thread. */
public final class WrittenKeys {

    private final Set<BucketKey> keys = new HashSet<>();
    private final JoinedRanges deleted = new JoinedRanges();

    /** Ranges in which there are changes, but not everywhere. */
    private final JoinedRanges possible = new JoinedRanges();

    public void add(BucketKey key) {
        keys.add(key);
    }

    public void addAll(Collection<BucketKey> changed) {
        keys.addAll(changed);
    }

    /** Adds a range of which everything is deleted; the second place is exclusive. */
    public void addDeleted(BucketKey from, BucketKey to) {
        deleted.add(from, to);
    }

    /** Adds a range of which something is changed: to look at that would take longer. */
    void addPossible(BucketKey from, BucketKey to) {
        possible.add(from, to);
    }

    void addAll(WrittenKeys others) {
        keys.addAll(others.keys);
        others.deleted.all().forEach(range -> deleted.add(range.getKey(), range.getValue()));
        others.possible.all().forEach(range -> possible.add(range.getKey(), range.getValue()));
    }

    /** Returns whether something that was read is changed for certain. */
    boolean change(ReadSet reads) {
        return reads.containsAny(keys) || reads.overlapsAny(deleted);
    }

    /** Returns whether something that was read may be changed. */
    boolean mayChange(ReadSet reads) {
        return change(reads) || reads.overlapsAny(possible);
    }

    boolean mayChange(BucketKey key) {
        return keys.contains(key) || deleted.contains(key) || possible.contains(key);
    }

    /** Returns whether something between two places may be changed, the second exclusive. */
    boolean mayChange(BucketKey from, BucketKey to) {
        return deleted.containsAny(from, to)
                || possible.containsAny(from, to)
                || keys.stream().anyMatch(key -> key.compareTo(from) >= 0 && key.compareTo(to) < 0);
    }
}
