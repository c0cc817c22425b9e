package dev.logkv.benchmarks.shape;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The keys and the value that shapes store, and the checks of what they read back. */
final class Entries {

    static final int KEY_BYTES = 2 * Long.BYTES;

    /** The prefix of shapes that need only one. */
    static final long PREFIX = 1;

    /** Shared by all puts, and never modified. */
    static final byte[] VALUE = new byte[Fixture.VALUE_BYTES];

    private Entries() {}

    /** Returns a key that sorts by its prefix and then by its id, neither of which is negative. */
    static byte[] key(long prefix, long id) {
        return ByteBuffer.allocate(KEY_BYTES).putLong(prefix).putLong(id).array();
    }

    /** Returns a pseudorandom number of 62 bits that depends only on the argument. */
    static long scatter(long number) {
        long bits = (number + 1) * 0x9E3779B97F4A7C15L;
        bits = (bits ^ (bits >>> 32)) * 0xD6E8FEB86659FD93L;
        return (bits ^ (bits >>> 32)) >>> 2;
    }

    /** Checks that a key is the one with a prefix and an id, and returns it. */
    static byte[] expectKey(byte @Nullable [] actual, long prefix, long id) {
        return expect(actual, key(prefix, id));
    }

    /** Checks that a key or a value is the expected one, and returns it. */
    static byte[] expect(byte @Nullable [] actual, byte[] expected) {
        if (actual == null || !Arrays.equals(actual, expected)) {
            HexFormat hex = HexFormat.of();
            throw wrongAnswer(
                    "expected %s, found %s"
                            .formatted(
                                    hex.formatHex(expected),
                                    actual == null ? "nothing" : hex.formatHex(actual)));
        }
        return actual;
    }

    static void check(boolean correct, String problem) {
        if (!correct) {
            throw wrongAnswer(problem);
        }
    }

    private static IllegalStateException wrongAnswer(String problem) {
        return new IllegalStateException("wrong answer: " + problem);
    }
}
