package dev.logkv.benchmarks.workload;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Derives a unique 16-byte key from an entry number.
 *
 * @param scattered whether key order is pseudo-random instead of entry number order
 */
record Keys(boolean scattered) {

    static final int BYTES = 16;

    /** The first entry number that is never stored. */
    private static final long ABSENT = 1L << 40;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** Returns the key of an entry in a new array: an engine may keep the array it is given. */
    byte[] key(long entry) {
        return key(entry, new byte[BYTES]);
    }

    /** Writes the key of an entry into an array, and returns that array. */
    byte[] key(long entry, byte[] key) {
        LONG.set(key, 0, prefix(entry));
        LONG.set(key, Long.BYTES, entry);
        return key;
    }

    /** Returns a key that is never stored; scattered ones sort among the stored keys. */
    byte[] absent(long number) {
        return key(ABSENT + number);
    }

    boolean isKeyOf(long entry, byte[] key) {
        return key.length == BYTES && entryOf(key) == entry && prefixOf(key) == prefix(entry);
    }

    /** Returns the entry number of a key. */
    static long entryOf(byte[] key) {
        return (long) LONG.get(key, Long.BYTES);
    }

    /** Returns the first eight bytes, which determine key order, as an unsigned number. */
    static long prefixOf(byte[] key) {
        return (long) LONG.get(key, 0);
    }

    /** Returns the first eight bytes of an entry's key. */
    long prefix(long entry) {
        return scattered ? Mix.of(entry) : entry;
    }
}
