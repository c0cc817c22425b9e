package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.logkv.server.spi.ScriptException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.Supplier;

/** A growing array of bytes with a maximum size. */
final class Output {
    /** The largest array that every JVM allows. */
    private static final int ARRAY_BYTES_MAX = Integer.MAX_VALUE - 8;

    private final long sizeMax;
    private final Supplier<ScriptException> overflow;
    private byte[] bytes;
    private int size;

    Output(long sizeMax, Supplier<ScriptException> overflow) {
        this.sizeMax = Math.min(sizeMax, ARRAY_BYTES_MAX);
        this.overflow = overflow;
        bytes = new byte[(int) Math.min(sizeMax, 128)];
    }

    int size() {
        return size;
    }

    Output put(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    Output put(String text) {
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            bytes[size++] = (byte) text.charAt(i);
        }
        return this;
    }

    Output put(MemorySegment source) {
        return put(source, 0, source.byteSize());
    }

    Output put(MemorySegment source, long from, long to) {
        reserve(to - from);
        MemorySegment.copy(source, JAVA_BYTE, from, bytes, size, (int) (to - from));
        size += (int) (to - from);
        return this;
    }

    /** Appends the low bytes of an integer, padded with zeros if there are more than eight. */
    Output putInteger(long value, int byteCount, boolean isBigEndian) {
        for (int i = 0; i < byteCount; i++) {
            int position = isBigEndian ? byteCount - 1 - i : i;
            put(position < Long.BYTES ? (int) (value >>> (8 * position)) : 0);
        }
        return this;
    }

    void insert(int offset, String text) {
        reserve(text.length());
        System.arraycopy(bytes, offset, bytes, offset + text.length(), size - offset);
        int end = size + text.length();
        size = offset;
        put(text);
        size = end;
    }

    /** Returns a view of the content. */
    MemorySegment segment() {
        return MemorySegment.ofArray(bytes).asSlice(0, size);
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    /** Makes room for this many more bytes. */
    void reserve(long count) {
        if (count > bytes.length - size) {
            grow(count);
        }
    }

    private void grow(long count) {
        if (count > sizeMax - size) {
            throw overflow.get();
        }
        try {
            bytes =
                    Arrays.copyOf(
                            bytes,
                            Math.clamp(2L * bytes.length, size + (int) count, (int) sizeMax));
        } catch (OutOfMemoryError _) {
            throw Guard.exceeded("server's Java heap (-Xmx)");
        }
    }
}
