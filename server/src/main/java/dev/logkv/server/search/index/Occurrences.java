package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The value of a word's posting: the length of the text, and the word's positions in it.
 *
 * @param positions in ascending order
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Occurrences(int length, int[] positions) {
    public static Occurrences decode(byte[] value) {
        ByteBuffer source = ByteBuffer.wrap(value);
        int length = (int) Varints.get(source);
        int[] positions = new int[source.remaining()];
        int count = 0;
        for (int position = 0; source.hasRemaining(); count++) {
            position += (int) Varints.get(source);
            positions[count] = position;
        }
        return new Occurrences(
                length, count == positions.length ? positions : Arrays.copyOf(positions, count));
    }

    byte[] encode() {
        long[] numbers = new long[1 + positions.length];
        numbers[0] = length;
        for (int i = 0; i < positions.length; i++) {
            numbers[1 + i] = (long) positions[i] - (i == 0 ? 0 : positions[i - 1]);
        }
        return Varints.encode(numbers);
    }
}
