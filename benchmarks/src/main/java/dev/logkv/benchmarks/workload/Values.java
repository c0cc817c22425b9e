package dev.logkv.benchmarks.workload;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Derives a value from an entry number and a generation. Both form its header, followed by bytes
 * from a random pool. They are masked by the entry number, or a table's dictionary would compress
 * them. Creating or checking a value is one pass, which keeps the benchmark's overhead small.
 */
final class Values {

    /** The size of the entry number and the generation. */
    static final int HEADER_BYTES = Long.BYTES + 1;

    /** The number of start offsets in the pool; small enough for the L2 cache. */
    private static final int PLACES = 1 << 16;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final int bytes;
    private final byte[] pool;

    Values(int bytes, long seed) {
        if (bytes < HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "value size is %s; must be at least %s".formatted(bytes, HEADER_BYTES));
        }
        this.bytes = bytes;
        this.pool = new byte[PLACES + bytes];
        new SplittableRandom(seed).nextBytes(pool);
    }

    int bytes() {
        return bytes;
    }

    /** Returns the value of an entry in a generation, in a new array. */
    byte[] value(long entry, byte generation) {
        return value(entry, generation, new byte[bytes]);
    }

    /** Writes the value of an entry in a generation into an array, and returns that array. */
    byte[] value(long entry, byte generation, byte[] value) {
        LONG.set(value, 0, entry);
        value[Long.BYTES] = generation;
        int place = place(entry, generation) - HEADER_BYTES;
        long mask = mask(entry);
        int at = HEADER_BYTES;
        for (; at <= bytes - Long.BYTES; at += Long.BYTES) {
            LONG.set(value, at, (long) LONG.get(pool, place + at) ^ mask);
        }
        System.arraycopy(pool, place + at, value, at, bytes - at);
        return value;
    }

    /** Returns whether an array is an intact value of an entry, in any generation. */
    boolean isValueOf(long entry, byte[] value) {
        if (value.length != bytes || (long) LONG.get(value, 0) != entry) {
            return false;
        }
        int place = place(entry, generationOf(value)) - HEADER_BYTES;
        long mask = mask(entry);
        long difference = 0;
        int at = HEADER_BYTES;
        for (; at <= bytes - Long.BYTES; at += Long.BYTES) {
            difference |= (long) LONG.get(value, at) ^ (long) LONG.get(pool, place + at) ^ mask;
        }
        return difference == 0 && Arrays.equals(value, at, bytes, pool, place + at, place + bytes);
    }

    /** Returns a result of a get if it is an intact value of the entry, and throws otherwise. */
    byte[] check(long entry, byte @Nullable [] value) {
        if (value == null) {
            throw new IllegalStateException(String.format(Locale.ROOT, "entry %,d is lost", entry));
        }
        if (!isValueOf(entry, value)) {
            throw new IllegalStateException(
                    String.format(Locale.ROOT, "wrong value of entry %,d", entry));
        }
        return value;
    }

    /** Returns the generation in a value's header. */
    static byte generationOf(byte[] value) {
        return value[Long.BYTES];
    }

    /** Returns the entry number in a value's header. */
    static long entryOf(byte[] value) {
        return (long) LONG.get(value, 0);
    }

    private static int place(long entry, byte generation) {
        return (int) (Mix.of((entry << 8) + generation) & (PLACES - 1));
    }

    private static long mask(long entry) {
        return (entry + 1) * 0x9E3779B97F4A7C15L;
    }
}
