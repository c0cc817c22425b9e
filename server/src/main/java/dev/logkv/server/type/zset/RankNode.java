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
    private final ByteBuffer source;

    // The current link, which ends at the source's position.
    private int index = -1;
    private int linkOffset;
    private int countOffset;
    private long count;
    private long child;
    private long countBefore;

    /** Starts at the first link, which must exist. */
    RankNode(byte[] bytes) {
        this.bytes = bytes;
        source = ByteBuffer.wrap(bytes);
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
        while (source.hasRemaining()) {
            int next = source.position();
            int length = (int) Varints.get(source);
            int from = source.position();
            source.position(next);
            if (Arrays.compareUnsigned(bytes, from, from + length, key, 0, key.length) > 0) {
                break;
            }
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
        return source.hasRemaining() ? startAt(source.position()) : ofNode;
    }

    /** Returns the node with a changed link, or without the link if its count is 0. */
    byte[] with(long newCount, long newChild) {
        return newCount == 0
                ? splice(linkOffset, Bytes.EMPTY)
                : splice(countOffset, Varints.encode(newCount, newChild));
    }

    /** Returns the node with a new link, which takes the end of the current one's range. */
    byte[] dividedBy(Link upper) {
        return splice(
                countOffset,
                Bytes.concat(Varints.encode(count - upper.count(), child), encode(List.of(upper))));
    }

    private void advance() {
        index++;
        countBefore += count;
        linkOffset = source.position();
        int length = (int) Varints.get(source);
        countOffset = source.position() + length;
        count = Varints.get(source.position(countOffset));
        child = Varints.get(source);
    }

    private byte[] startAt(int offset) {
        return Varints.getPrefixed(ByteBuffer.wrap(bytes).position(offset));
    }

    /** Replaces the bytes from an offset to the end of the link. */
    private byte[] splice(int from, byte[] replacement) {
        return ByteBuffer.allocate(from + replacement.length + source.remaining())
                .put(bytes, 0, from)
                .put(replacement)
                .put(bytes, source.position(), source.remaining())
                .array();
    }
}
