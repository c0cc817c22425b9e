package dev.logkv.testkit.fs;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** An immutable page of a file, shared between {@link Content} instances. */
public final class Page {

    /**
     * The page size of virtual memory and the page cache, and so the unit of writeback for a
     * mapping.
     */
    static final int BYTES = 4096;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The zero page. Must be declared after {@code LONGS}, which its hash needs. */
    static final Page ZERO = new Page(new byte[BYTES]);

    private final byte[] bytes;
    private final long hash;

    private Page(byte[] bytes) {
        this.bytes = bytes;
        this.hash = hash(bytes);
    }

    /** Takes ownership of an array of {@value #BYTES} bytes. */
    static Page of(byte[] bytes) {
        return Arrays.equals(bytes, ZERO.bytes) ? ZERO : new Page(bytes);
    }

    /** Returns the backing array, which must not be modified. */
    byte[] bytes() {
        return bytes;
    }

    /** Returns a 64-bit hash of the bytes. Collisions are assumed not to occur. */
    long hash() {
        return hash;
    }

    private static long hash(byte[] bytes) {
        long hash = 0;
        for (int i = 0; i < bytes.length; i += Long.BYTES) {
            hash = mix(hash, (long) LONGS.get(bytes, i));
        }
        return hash;
    }

    /** Adds a value to a hash; order matters. */
    public static long mix(long hash, long value) {
        long mixed = (hash + 0x9E3779B97F4A7C15L ^ value) * 0xBF58476D1CE4E5B9L;
        return mixed ^ mixed >>> 29;
    }
}
