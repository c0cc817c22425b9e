package dev.logkv.server.type.list;

import dev.logkv.server.keyspace.Varints;
import java.nio.ByteBuffer;

/**
 * A reference to an entry of a {@link ChunkTree}.
 *
 * @param count the number of elements in or below it
 * @param length the size of a chunk in bytes; 0 for a node
 */
record Link(long number, long count, int length) {
    static final Link NONE = new Link(0, 0, 0);

    /** The number of varints in the encoding. */
    static final int VARINTS = 3;

    static Link decode(ByteBuffer source) {
        long zigzag = Varints.get(source);
        return new Link(
                (zigzag >>> 1) ^ -(zigzag & 1), Varints.get(source), (int) Varints.get(source));
    }

    void encode(ByteBuffer target) {
        Varints.put(target, zigzag());
        Varints.put(target, count);
        Varints.put(target, length);
    }

    int encodedLength() {
        return Varints.length(zigzag()) + Varints.length(count) + Varints.length(length);
    }

    private long zigzag() {
        return (number << 1) ^ (number >> 63);
    }
}
