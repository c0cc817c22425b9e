package dev.logkv.server.rdb;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The id of a stream's entry: two unsigned numbers. */
public record EntryId(long millis, long sequence) implements Comparable<EntryId> {
    static final int BYTES = 2 * Long.BYTES;
    static final EntryId ZERO = new EntryId(0, 0);

    /** Parses the form of {@link #toString}. */
    public static EntryId parse(String text) {
        String[] parts = text.split("-", 2);
        return new EntryId(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
    }

    static EntryId readFixed(RdbInput input) {
        return new EntryId(input.bigEndian(Long.BYTES), input.bigEndian(Long.BYTES));
    }

    static EntryId readLengths(RdbInput input) {
        return new EntryId(input.length(), input.length());
    }

    /** Returns the following id, or null for the largest. */
    public @Nullable EntryId next() {
        if (sequence != -1) {
            return new EntryId(millis, sequence + 1);
        }
        return millis == -1 ? null : new EntryId(millis + 1, 0);
    }

    @Override
    public int compareTo(EntryId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }

    byte[] fixed() {
        return ByteBuffer.allocate(BYTES).putLong(millis).putLong(sequence).array();
    }
}
