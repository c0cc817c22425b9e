package dev.logkv.server.type.zset;

import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link RankTree}, and a cursor over its links. It works on the encoded bytes, which
 * it never modifies. Not thread-safe.
 */
final class RankNode {
    /** The child of a leaf without a {@link KeyList}. On disk: never change. */
    static final long LEAF = 0;

    /**
     * A child, and the number of members below it.
     *
     * @param start its lowest possible key. That of a node's first link is ignored
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Link(byte[] start, long count, long child) {}

    private final byte[] bytes;

    // The current link, which ends at the position.
    private int index = -1;
    private int linkOffset;
    private int countOffset;
    private int position;
    private long count;
    private long child;
    private long countBefore;

    /** Starts at the first link, which must exist. */
    RankNode(byte[] bytes) {
        this.bytes = bytes;
        advance();
    }

    static byte[] encode(List<Link> links) {
        var encoded = new ByteArrayOutputStream();
        for (Link link : links) {
            encoded.writeBytes(Varints.encode(link.start().length));
            encoded.writeBytes(link.start());
            encoded.writeBytes(Varints.encode(link.count(), link.child()));
        }
        return encoded.toByteArray();
    }

    static List<Link> decode(byte[] bytes) {
        var links = new ArrayList<Link>();
        for (ByteBuffer source = ByteBuffer.wrap(bytes); source.hasRemaining(); ) {
            links.add(
                    new Link(
                            Varints.getPrefixed(source), Varints.get(source), Varints.get(source)));
        }
        return links;
    }

    /** Moves forward to the link whose range has a key. */
    RankNode seek(byte[] key) {
        while (position < bytes.length && startsAtOrBefore(position, key)) {
            advance();
        }
        return this;
    }

    /** Moves forward to the link that has a rank, counted within this node. */
    RankNode seek(long rank) {
        while (countBefore + count <= rank) {
            advance();
        }
        return this;
    }

    /** Moves to the last link, and returns the number of links. */
    int countLinks() {
        while (position < bytes.length) {
            advance();
        }
        return index + 1;
    }

    int index() {
        return index;
    }

    /** Returns whether the link is a leaf. Nodes have odd numbers, and lists even ones. */
    boolean isLeaf() {
        return child % 2 == 0;
    }

    long count() {
        return count;
    }

    long child() {
        return child;
    }

    /** Returns the number of members below the earlier links. */
    long countBefore() {
        return countBefore;
    }

    /** Returns the start of the link's range, given that of the node. */
    byte[] start(byte[] ofNode) {
        return linkOffset == 0 ? ofNode : startAt(linkOffset);
    }

    /** Returns the exclusive end of the link's range, given that of the node. */
    byte @Nullable [] end(byte @Nullable [] ofNode) {
        return position < bytes.length ? startAt(position) : ofNode;
    }

    /** Returns the node with a changed link, or without the link if its count is 0. */
    @SuppressWarnings("ByteBufferBackingArray") // splice creates an array of the exact size
    byte[] with(long newCount, long newChild) {
        if (newCount == 0) {
            return splice(linkOffset, 0).array();
        }
        ByteBuffer node = splice(countOffset, Varints.length(newCount) + Varints.length(newChild));
        Varints.put(node, newCount);
        Varints.put(node, newChild);
        return node.array();
    }

    /** Returns the node with a new link, which takes the end of the current one's range. */
    byte[] dividedBy(Link upper) {
        byte[] both =
                Bytes.concat(Varints.encode(count - upper.count(), child), encode(List.of(upper)));
        return splice(countOffset, both.length).put(both).array();
    }

    private void advance() {
        index++;
        countBefore += count;
        linkOffset = position;
        int length = (int) nextVarint();
        countOffset = position + length;
        position = countOffset;
        count = nextVarint();
        child = nextVarint();
    }

    /**
     * Compares the start of the link at an offset. Starts are short, so a plain loop is fastest.
     */
    private boolean startsAtOrBefore(int offset, byte[] key) {
        int length = lengthAt(offset);
        int from = offset + Varints.length(length);
        for (int i = 0; i < length && i < key.length; i++) {
            if (bytes[from + i] != key[i]) {
                return Byte.compareUnsigned(bytes[from + i], key[i]) < 0;
            }
        }
        return length <= key.length;
    }

    private byte[] startAt(int offset) {
        int length = lengthAt(offset);
        int from = offset + Varints.length(length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    /** A key of the index has fewer than 2^14 bytes, so its length takes at most two. */
    private int lengthAt(int offset) {
        int first = bytes[offset];
        return first >= 0 ? first : (first & 0x7f) | bytes[offset + 1] << 7;
    }

    private long nextVarint() {
        int at = position;
        long value = 0;
        int shift = 0;
        for (; bytes[at] < 0; shift += 7) {
            value |= (bytes[at++] & 0x7fL) << shift;
        }
        position = at + 1;
        return value | (long) bytes[at] << shift;
    }

    /** Returns a copy, positioned at a gap in place of the link's bytes from an offset on. */
    private ByteBuffer splice(int from, int gapBytes) {
        int rest = bytes.length - position;
        byte[] copy = Arrays.copyOf(bytes, from + gapBytes + rest);
        System.arraycopy(bytes, position, copy, from + gapBytes, rest);
        return ByteBuffer.wrap(copy).position(from);
    }
}
