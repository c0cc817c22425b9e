package dev.logkv.server.type.stream;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/**
 * Counts the entries of a stream by <i>nodes</i>, which are runs of consecutive entries. A trim can
 * thus find its end without reading what it removes, and an approximate trim can wait until it can
 * remove a whole node. Entries are added to the tail node. The tail and the <i>front</i> (the
 * oldest other node) are stored in the key's own entry, so that a queue rarely touches the stored
 * nodes between them. No node is empty. Not thread-safe.
 */
final class StreamNodes {

    /** Decides whether to drop the oldest node. */
    interface Selector {
        /**
         * Returns whether to drop a node.
         *
         * @param entries the number of entries in the node
         * @param end the node's inclusive upper bound; later nodes have only greater ids
         */
        boolean drops(long entries, StreamId end);
    }

    /** A node's inclusive upper id bound, and its number of entries. */
    record Node(StreamId end, long entries) {}

    static final int ENCODED_BYTES_MAX = 3 * StreamId.BYTES + 5 * Varints.BYTES_MAX;

    private static final Range STORED = Range.prefix(StreamKeys.NODE);

    private final Item item;

    /** The number of nodes other than the tail. */
    private long closed;

    private StreamId headEnd = StreamId.MIN;
    private long headEntries;
    private StreamId tailStart = StreamId.MIN;
    private StreamId tailEnd = StreamId.MIN;

    /** The number of entries in the tail node, or 0 if there is no tail. */
    private long tailEntries;

    // What has been added to the tail, including deleted entries.
    private long tailAdded;
    private long tailBytes;

    /** Reads the rest of a body, which is empty for a new stream. */
    StreamNodes(Item item, ByteBuffer body) {
        this.item = item;
        if (body.hasRemaining()) {
            closed = Varints.get(body);
            headEnd = StreamId.decode(body);
            headEntries = Varints.get(body);
            tailStart = StreamId.decode(body);
            tailEnd = StreamId.decode(body);
            tailEntries = Varints.get(body);
            tailAdded = Varints.get(body);
            tailBytes = Varints.get(body);
        }
    }

    void encode(ByteBuffer body) {
        Varints.put(body, closed);
        Varints.put(headEnd.encode(body), headEntries);
        Varints.put(tailEnd.encode(tailStart.encode(body)), tailEntries);
        Varints.put(body, tailAdded);
        Varints.put(body, tailBytes);
    }

    long count() {
        return closed + (tailEntries > 0 ? 1 : 0);
    }

    void add(StreamId id, int bytes, StreamNodeLimits limits) {
        if (tailEntries > 0 && !limits.allow(tailAdded + 1, tailBytes + bytes)) {
            if (closed++ == 0) {
                headEnd = tailEnd;
                headEntries = tailEntries;
            } else {
                store(tailEnd, tailEntries);
            }
            tailEntries = 0;
        }
        if (tailEntries++ == 0) {
            tailStart = id;
            tailAdded = 0;
            tailBytes = 0;
        }
        tailEnd = id;
        tailAdded++;
        tailBytes += bytes;
    }

    /** Returns the node of an entry. */
    Node of(StreamId id) {
        if (isInTail(id)) {
            return new Node(tailEnd, tailEntries);
        }
        return id.isAfter(headEnd) ? find(id) : new Node(headEnd, headEntries);
    }

    /** Accounts for the deletion of an entry. */
    void remove(StreamId id) {
        if (isInTail(id)) {
            tailEntries--;
        } else if (id.isAfter(headEnd)) {
            Node node = find(id);
            if (node.entries() > 1) {
                store(node.end(), node.entries() - 1);
            } else {
                item.elements().delete(node.end().key(StreamKeys.NODE));
                closed--;
            }
        } else if (--headEntries == 0) {
            dropWhile((entries, _) -> entries == 0);
        }
    }

    /** Ends the last node at the last entry, so that the ids after that can be used again. */
    void endAt(StreamId last) {
        if (tailEntries > 0) {
            tailEnd = last;
        } else if (closed == 1) {
            headEnd = last;
        } else {
            Node node = find(last);
            item.elements().delete(node.end().key(StreamKeys.NODE));
            store(last, node.entries());
        }
    }

    /** Drops the oldest nodes until the selector refuses one. The caller deletes their entries. */
    void dropWhile(Selector selector) {
        if (closed > 0 && selector.drops(headEntries, headEnd) && --closed > 0) {
            advanceHead(selector);
        }
        if (closed == 0 && tailEntries > 0 && selector.drops(tailEntries, tailEnd)) {
            tailEntries = 0;
        }
    }

    /**
     * Makes the next stored node the front, and repeats that while the selector drops the front.
     * Deletes the stored record of each node that it takes.
     */
    private void advanceHead(Selector selector) {
        var taken = new ArrayList<byte[]>();
        // Start where the previous trim's scan ended, so that consecutive trims can reuse its
        // cursor.
        try (Scan scan = item.elements().scan(STORED.after(headEnd.key(StreamKeys.NODE)))) {
            do {
                Node node = next(scan);
                headEnd = node.end();
                headEntries = node.entries();
                if (taken.size() <= BucketView.POINT_DELETES_MAX) {
                    taken.add(scan.key());
                }
            } while (selector.drops(headEntries, headEnd) && --closed > 0);
        }
        if (taken.size() <= BucketView.POINT_DELETES_MAX) {
            taken.forEach(item.elements()::delete);
        } else {
            item.elements()
                    .deleteLargeRange(StreamId.range(StreamKeys.NODE, StreamId.MIN, headEnd));
        }
    }

    private boolean isInTail(StreamId id) {
        return tailEntries > 0 && !tailStart.isAfter(id);
    }

    /** Returns the stored node of an entry. */
    private Node find(StreamId id) {
        try (Scan scan = item.elements().scan(StreamId.range(StreamKeys.NODE, id, StreamId.MAX))) {
            return next(scan);
        }
    }

    private static Node next(Scan scan) {
        if (!scan.next()) {
            throw new IllegalStateException("a stream lacks a node");
        }
        return new Node(StreamId.ofKey(scan.key()), Varints.get(ByteBuffer.wrap(scan.value())));
    }

    private void store(StreamId end, long entries) {
        item.elements().put(end.key(StreamKeys.NODE), Varints.encode(entries));
    }
}
