package dev.logkv.server.type.stream;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A stream. Each stream entry is stored separately, and the key's own record (its body) has the
 * counters and the bounds of the ids. Reads start at the first entry's id, so they never step over
 * what has been trimmed. The caller saves the key after a change. Not thread-safe.
 */
public final class StreamValue {

    /** A position in the stream that cannot be determined, because of deleted entries. */
    static final long UNKNOWN = -1;

    /**
     * The most trimmed entries per commit that are deleted one by one; more get a range tombstone.
     * This equals the default node size. With a lower limit, every capped stream would write a
     * range tombstone per node, and all reads must search those tombstones.
     */
    private static final int POINT_DELETES_MAX = 100;

    private static final int BODY_BYTES_MAX =
            3 * StreamId.BYTES + 3 * Varints.BYTES_MAX + StreamNodes.ENCODED_BYTES_MAX;

    private final Item item;
    private final StreamNodes nodes;
    private StreamId firstId = StreamId.MIN;
    private StreamId lastId = StreamId.MIN;
    private StreamId maxDeletedId = StreamId.MIN;
    private long entriesAdded;
    private long groupCount;
    private long groupsCreated;

    /** Wraps a key that is a stream or absent. An absent one reads as empty. */
    public StreamValue(Item item) {
        this.item = item;
        ByteBuffer body = ByteBuffer.wrap(item.body());
        if (body.hasRemaining()) {
            firstId = StreamId.decode(body);
            lastId = StreamId.decode(body);
            maxDeletedId = StreamId.decode(body);
            entriesAdded = Varints.get(body);
            groupCount = Varints.get(body);
            groupsCreated = Varints.get(body);
        }
        nodes = new StreamNodes(item, body);
    }

    Item item() {
        return item;
    }

    long length() {
        return item.size();
    }

    /** Returns the id of the first entry, or {@link StreamId#MIN} if there is none. */
    StreamId firstId() {
        return firstId;
    }

    /**
     * Returns the id that a new entry must exceed. The entry with that id may have been deleted.
     */
    StreamId lastId() {
        return lastId;
    }

    /** Returns the highest id that {@link #delete} has removed. */
    StreamId maxDeletedId() {
        return maxDeletedId;
    }

    long entriesAdded() {
        return entriesAdded;
    }

    long nodeCount() {
        return nodes.count();
    }

    long groupCount() {
        return groupCount;
    }

    @Nullable StreamEntry get(StreamId id) {
        byte[] encoded = spans(id) ? item.elements().get(id.key(StreamKeys.ENTRY)) : null;
        return encoded == null ? null : new StreamEntry(id, encoded);
    }

    boolean contains(StreamId id) {
        return spans(id) && item.elements().contains(id.key(StreamKeys.ENTRY));
    }

    boolean hasEntryAfter(StreamId id) {
        if (length() == 0 || !lastId.isAfter(id)) {
            return false;
        }
        return firstId.isAfter(id) || contains(lastId) || edge(id.next(), false) != null;
    }

    /** Returns the id of the last entry, or null if there is none. */
    @Nullable StreamId topId() {
        return length() == 0 ? null : edge(firstId, true);
    }

    /**
     * Visits the entries in inclusive bounds, for as long as the visitor returns true.
     *
     * @return the number of entries visited
     */
    long forEach(StreamId min, StreamId max, boolean reversed, Predicate<StreamEntry> visitor) {
        StreamId from = firstId.isAfter(min) ? firstId : min;
        StreamId to = max.isAfter(lastId) ? lastId : max;
        if (length() == 0 || from.isAfter(to)) {
            return 0;
        }
        long count = 0;
        try (Scan scan = scan(from, to, reversed)) {
            for (boolean proceeds = true; proceeds && scan.next(); count++) {
                proceeds = visitor.test(new StreamEntry(StreamId.ofKey(scan.key()), scan.value()));
            }
        }
        return count;
    }

    /**
     * Estimates the size of all entries, with their ids. The first entries count only for
     * themselves. The others are extrapolated from the newest, and those in the middle of the ids.
     *
     * @param samples how many entries to read in each of the three places
     */
    public double estimateBytes(long samples) {
        LongSummaryStatistics first = measure(StreamId.MIN, false, samples);
        long others = length() - first.getCount();
        if (others == 0) {
            return (double) first.getSum();
        }
        LongSummaryStatistics rest = measure(StreamId.MIN, true, Math.min(samples, others));
        if (others > samples) {
            rest.combine(measure(firstId.halfwayTo(lastId), false, samples));
        }
        return first.getSum() + others * rest.getAverage();
    }

    private LongSummaryStatistics measure(StreamId from, boolean isReversed, long count) {
        var lengths = new LongSummaryStatistics();
        forEach(
                from,
                StreamId.MAX,
                isReversed,
                entry -> {
                    lengths.accept(StreamId.BYTES + entry.encoded().length);
                    return lengths.getCount() < count;
                });
        return lengths;
    }

    /** Appends an entry with an id after {@link #lastId}. The stream is created if it is absent. */
    void add(StreamId id, List<byte[]> fieldsAndValues, StreamNodeLimits limits) {
        createIfAbsent();
        byte[] encoded = StreamEntry.encode(fieldsAndValues);
        item.elements().put(id.key(StreamKeys.ENTRY), encoded);
        nodes.add(id, encoded.length, limits);
        firstId = length() == 0 ? id : firstId;
        lastId = id;
        entriesAdded++;
        item.setSize(length() + 1);
        update();
    }

    /** Deletes entries, and returns how many of them existed. */
    long delete(List<StreamId> ids) {
        long before = length();
        boolean losesFirst = false;
        for (StreamId id : ids) {
            if (contains(id)) {
                remove(id);
                losesFirst |= id.equals(firstId);
                maxDeletedId = id.isAfter(maxDeletedId) ? id : maxDeletedId;
            }
        }
        if (losesFirst) {
            StreamId next = length() == 0 ? null : edge(firstId.next(), false);
            firstId = next == null ? StreamId.MIN : next;
        }
        update();
        return before - length();
    }

    /** Removes the oldest entries as far as the policy allows, and returns how many. */
    long trim(StreamTrim trim, ReferencePolicy policy) {
        long before = length();
        if (before == 0 || !trim.removes(before, 1, firstId)) {
            return 0;
        }
        if (policy == ReferencePolicy.KEEPREF) {
            trimAll(trim);
        } else {
            var references = new StreamReferences(this, policy);
            trimAll(trim.ofNodesBefore(references.unreferencedEnd(firstId)));
            trimReleased(trim, references, before);
            references.save();
        }
        if (length() < before) {
            update();
        }
        return before - length();
    }

    /** Sets what {@code XSETID} sets. No entry may be after the last id. */
    void setCounters(StreamId last, long added, StreamId maxDeleted) {
        StreamId top = lastId.isAfter(last) ? topId() : null;
        if (top != null) {
            nodes.endAt(top);
        }
        lastId = last;
        entriesAdded = added;
        maxDeletedId = maxDeleted;
        update();
    }

    /**
     * Returns whether the stream may have a hole, left by a deleted entry, at or after {@code id}.
     */
    boolean hasHolesFrom(StreamId id) {
        return length() > 0 && !firstId.isAfter(maxDeletedId) && !id.isAfter(maxDeletedId);
    }

    /** Returns how many entries have ever been added up to an id, or {@link #UNKNOWN}. */
    long positionOf(StreamId id) {
        if (entriesAdded == 0) {
            return 0;
        }
        if (id.isAfter(lastId)) {
            return UNKNOWN;
        }
        if (length() == 0 || id.equals(lastId)) {
            return entriesAdded;
        }
        if (id.isAfter(firstId) || hasHolesFrom(firstId)) {
            return UNKNOWN;
        }
        return entriesAdded - length() + (id.equals(firstId) ? 1 : 0);
    }

    /** Counts a new group and returns its number. The stream is created if it is absent. */
    long addGroup() {
        createIfAbsent();
        groupCount++;
        groupsCreated++;
        update();
        return groupsCreated;
    }

    void removeGroup() {
        groupCount--;
        update();
    }

    /** Trims without regard to the groups, and without reading the nodes that it drops. */
    private void trimAll(StreamTrim trim) {
        long before = length();
        StreamId[] dropped = {StreamId.MIN};
        nodes.dropWhile((entries, end) -> {
            boolean drops =
                    before - length() + entries <= trim.limit()
                            && trim.removes(length(), entries, end);
            if (drops) {
                item.setSize(length() - entries);
                dropped[0] = end;
            }
            return drops;
        });
        boolean isFirstKnown = length() == before;
        if (!isFirstKnown && item.elements().countPops(before - length()) > POINT_DELETES_MAX) {
            // Delete from the lowest id, so that this range tombstone covers the earlier ones and
            // reads need not check them.
            item.elements()
                    .deleteLargeRange(StreamId.range(StreamKeys.ENTRY, StreamId.MIN, dropped[0]));
            firstId = length() == 0 ? StreamId.MIN : dropped[0].next();
            // Try the next id with a point read, to avoid a seek. The ids of a busy stream are
            // mostly consecutive.
            isFirstKnown = length() == 0 || contains(firstId);
        }
        if (!isFirstKnown || !trim.isApproximate()) {
            firstId = trimEntries(trim, dropped[0]);
        }
    }

    /**
     * Trims entry by entry, and skips the entries that the policy keeps. As in Redis, it stops
     * after the first node that the trim covers only in part, or before a node that could exceed
     * the trim's limit.
     */
    private void trimReleased(StreamTrim trim, StreamReferences references, long lengthBefore) {
        if (length() == 0) {
            return;
        }
        StreamId firstKept = null;
        StreamId nodeEnd = null;
        boolean proceeds = true;
        boolean isNodeDue = true;
        try (Scan scan = scan(firstId, lastId, false)) {
            while (proceeds && scan.next()) {
                StreamId id = StreamId.ofKey(scan.key());
                if (nodeEnd == null || id.isAfter(nodeEnd)) {
                    StreamNodes.Node node = nodes.of(id);
                    proceeds =
                            isNodeDue && lengthBefore - length() + node.entries() <= trim.limit();
                    isNodeDue = trim.removes(length(), node.entries(), node.end());
                    nodeEnd = node.end();
                }
                proceeds &= trim.removes(length(), 1, id) && !references.keepsAllFrom(id);
                if (proceeds && references.release(id)) {
                    remove(id);
                } else if (firstKept == null) {
                    firstKept = id;
                }
            }
        }
        firstId = firstKept == null ? StreamId.MIN : firstKept;
    }

    /**
     * Deletes the entries of the dropped nodes, and for an exact trim any further entries that the
     * trim covers. Returns the new first id.
     */
    private StreamId trimEntries(StreamTrim trim, StreamId droppedEnd) {
        // Scan to MAX instead of lastId, which XADD changes, so that consecutive trims can reuse
        // the cursor.
        try (Scan scan = scan(firstId, StreamId.MAX, false)) {
            while (scan.next()) {
                byte[] key = scan.key();
                StreamId id = StreamId.ofKey(key);
                if (!id.isAfter(droppedEnd)) {
                    item.elements().delete(key);
                } else if (!trim.isApproximate() && trim.removes(length(), 1, id)) {
                    remove(id);
                } else {
                    return id;
                }
            }
        }
        return StreamId.MIN;
    }

    private void remove(StreamId id) {
        item.elements().delete(id.key(StreamKeys.ENTRY));
        nodes.remove(id);
        item.setSize(length() - 1);
    }

    private boolean spans(StreamId id) {
        return length() > 0 && !firstId.isAfter(id) && !id.isAfter(lastId);
    }

    /** Returns the lowest or highest id of the entries from an id on, or null. */
    private @Nullable StreamId edge(StreamId from, boolean highest) {
        try (Scan scan = scan(from, lastId, highest)) {
            return scan.next() ? StreamId.ofKey(scan.key()) : null;
        }
    }

    private Scan scan(StreamId from, StreamId to, boolean reversed) {
        Range range = StreamId.range(StreamKeys.ENTRY, from, to);
        return item.elements().scan(reversed ? range.reversed() : range);
    }

    private void createIfAbsent() {
        if (!item.exists()) {
            item.reset(Type.STREAM);
        }
    }

    private void update() {
        ByteBuffer body = ByteBuffer.allocate(BODY_BYTES_MAX);
        maxDeletedId.encode(lastId.encode(firstId.encode(body)));
        Varints.put(body, entriesAdded);
        Varints.put(body, groupCount);
        Varints.put(body, groupsCreated);
        nodes.encode(body);
        item.setBody(Arrays.copyOf(body.array(), body.position()));
    }
}
