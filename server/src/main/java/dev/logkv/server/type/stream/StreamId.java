package dev.logkv.server.type.stream;

import dev.logkv.Range;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;

/** The id of a stream's entry. Both parts are unsigned. */
record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    static final int BYTES = 2 * Long.BYTES;

    /** The lowest id, which no entry has. */
    static final StreamId MIN = new StreamId(0, 0);

    static final StreamId MAX = new StreamId(-1, -1);

    static StreamId decode(ByteBuffer source) {
        return new StreamId(source.getLong(), source.getLong());
    }

    /** Returns the id at the end of an element's key. */
    static StreamId ofKey(byte[] key) {
        return decode(ByteBuffer.wrap(key).position(key.length - BYTES));
    }

    /**
     * Returns the key range for the ids {@code first} to {@code last}, inclusive. {@code first}
     * must not be after {@code last}.
     */
    static Range range(byte[] prefix, StreamId first, StreamId last) {
        return Range.of(first.key(prefix), Bytes.concat(last.key(prefix), new byte[1]));
    }

    /** Returns the following id. This one must not be {@link #MAX}. */
    StreamId next() {
        return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
    }

    /** Returns the preceding id. This one must not be {@link #MIN}. */
    StreamId previous() {
        return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
    }

    /** Returns an id about halfway to a later one. */
    StreamId halfwayTo(StreamId last) {
        long middle = last.millis - ((last.millis - millis) >>> 1);
        return new StreamId(middle, middle == last.millis ? last.sequence >>> 1 : 0);
    }

    boolean isAfter(StreamId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(StreamId other) {
        return millis != other.millis
                ? Long.compareUnsigned(millis, other.millis)
                : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }

    ByteBuffer encode(ByteBuffer target) {
        return target.putLong(millis).putLong(sequence);
    }

    /** Returns an element's key. The keys with one prefix sort like their ids. */
    byte[] key(byte[] prefix) {
        return encode(ByteBuffer.allocate(prefix.length + BYTES).put(prefix)).array();
    }
}
