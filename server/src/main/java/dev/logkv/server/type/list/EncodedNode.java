package dev.logkv.server.type.list;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The links of a {@link ChunkTree}'s node, in their stored form. A push or pop changes only the
 * outermost link of each node, so the others are copied without being decoded. Immutable.
 */
final class EncodedNode {
    private static final EncodedNode EMPTY = new EncodedNode(new byte[0]);

    private final byte[] bytes;

    EncodedNode(byte[] bytes) {
        this.bytes = bytes;
    }

    static EncodedNode of(List<Link> links) {
        return EMPTY.replace(0, 0, links);
    }

    /** Returns the stored form, which the caller must not modify. */
    byte[] bytes() {
        return bytes;
    }

    /** Returns the link that starts at an offset. */
    Link linkAt(int offset) {
        return Link.decode(ByteBuffer.wrap(bytes).position(offset));
    }

    /** Returns the offset of the link that ends at an offset. */
    int startBefore(int end) {
        int start = end;
        for (int i = 0; i < Link.VARINTS; i++) {
            // Only the last byte of a varint is not negative.
            do {
                start--;
            } while (start > 0 && bytes[start - 1] < 0);
        }
        return start;
    }

    int linkCount() {
        int varints = 0;
        for (byte part : bytes) {
            varints += part < 0 ? 0 : 1;
        }
        return varints / Link.VARINTS;
    }

    List<Link> links() {
        var links = new ArrayList<Link>();
        for (ByteBuffer source = ByteBuffer.wrap(bytes); source.hasRemaining(); ) {
            links.add(Link.decode(source));
        }
        return links;
    }

    /** Returns a node in which some links take the place of those between two offsets. */
    EncodedNode replace(int from, int to, List<Link> links) {
        int length = bytes.length - (to - from);
        for (int i = 0; i < links.size(); i++) {
            length += links.get(i).encodedLength();
        }
        ByteBuffer target = ByteBuffer.allocate(length).put(bytes, 0, from);
        for (int i = 0; i < links.size(); i++) {
            links.get(i).encode(target);
        }
        return new EncodedNode(target.put(bytes, to, bytes.length - to).array());
    }
}
