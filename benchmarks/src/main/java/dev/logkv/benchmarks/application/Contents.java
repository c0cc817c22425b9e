package dev.logkv.benchmarks.application;

import dev.logkv.benchmarks.application.Storage.Pair;
import dev.logkv.benchmarks.application.Storage.Put;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of one column, and the checks of what a store returns. Keys look like hashes,
 * and are numbered in their order. Values are incompressible. Both are computed, because a table of
 * them would add its own cache misses to the measurement.
 *
 * @param count the number of keys
 */
record Contents(Column column, int count) {

    private static final int KEY_BYTES = 32;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    byte[] key(int number) {
        byte[] key = random(KEY_BYTES, number, -1);
        LONGS.set(key, 0, number * Long.divideUnsigned(-1, count));
        return key;
    }

    /** Returns an absent key whose floor is the key with the given number. */
    byte[] keyAfter(int number) {
        return Arrays.copyOf(key(number), KEY_BYTES + 1);
    }

    Put put(int number, int version) {
        return new Put(column, new Pair(key(number), random(column.valueBytes, number, version)));
    }

    /** Checks the result of a scan that began at a key's number. */
    void check(List<Pair> found, int first, int limit, int[] versions) {
        if (found.size() != Math.min(limit, count - first)) {
            throw wrong("number of entries in the scan", first);
        }
        for (int i = 0; i < found.size(); i++) {
            check(found.get(i), first + i, versions[first + i]);
        }
    }

    void check(@Nullable Pair found, int number, int version) {
        if (found == null || !Arrays.equals(found.key(), key(number))) {
            throw wrong("key", number);
        }
        check(found.value(), number, version);
    }

    void check(byte @Nullable [] value, int number, int version) {
        if (!Arrays.equals(value, random(column.valueBytes, number, version))) {
            throw wrong("value", number);
        }
    }

    private static byte[] random(int length, int number, int version) {
        byte[] bytes = new byte[length];
        var random = new SplittableRandom(((long) number << Integer.SIZE) + version);
        for (int end = length; end > 0; end -= Long.BYTES) { // nextBytes is several times slower
            LONGS.set(bytes, Math.max(0, end - Long.BYTES), random.nextLong());
        }
        return bytes;
    }

    private IllegalStateException wrong(String what, int number) {
        return new IllegalStateException("wrong " + what + " at entry " + number + " of " + column);
    }
}
