package dev.logkv.server.type.string;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Reads and writes byte arrays eight bytes at a time. The server's JIT does not vectorize loops.
 */
public final class Longs {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Longs() {}

    public static long get(byte[] bytes, int offset) {
        return (long) LONG.get(bytes, offset);
    }

    public static void set(byte[] bytes, int offset, long word) {
        LONG.set(bytes, offset, word);
    }
}
