package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.resp.Numbers;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A cursor that reads the format's numbers and strings. */
final class RdbInput {
    // The tags in the first byte of a length or string. A byte below 0x40 is itself the length.
    static final int LENGTH_14 = 0x40;
    static final int LENGTH_32 = 0x80;
    static final int LENGTH_64 = 0x81;
    private static final int INTEGER_8 = 0xc0;
    private static final int COMPRESSED = 0xc3;

    private static final int ARRAY_BYTES_MAX = 1 << 30;

    private final MemorySegment segment;
    private final LongConsumer guard;
    private long position;

    /**
     * Starts at the first byte.
     *
     * @param guard a callback that receives the size of each allocation in advance, and may throw
     *     to refuse it
     */
    RdbInput(MemorySegment segment, LongConsumer guard) {
        this.segment = segment;
        this.guard = guard;
    }

    /** Returns an independent cursor at this position. */
    RdbInput fork() {
        var fork = new RdbInput(segment, guard);
        fork.position = position;
        return fork;
    }

    /** Skips bytes, and returns a cursor over them. */
    RdbInput slice(long count) {
        return new RdbInput(segment.asSlice(skip(count), count), guard);
    }

    /** Reads a string, and returns a cursor over its content. */
    RdbInput nested() {
        return peek() < INTEGER_8
                ? slice(length())
                : new RdbInput(MemorySegment.ofArray(string()), guard);
    }

    long position() {
        return position;
    }

    long remaining() {
        return segment.byteSize() - position;
    }

    /** Skips bytes, and returns the position of the first. */
    long skip(long count) {
        position += fitting(count);
        return position - count;
    }

    int peek() {
        require(remaining() > 0, "the data ends too early");
        return segment.get(ValueLayout.JAVA_BYTE, position) & 0xff;
    }

    int next() {
        int next = peek();
        position++;
        return next;
    }

    long bigEndian(int bytes) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = value << 8 | next();
        }
        return value;
    }

    /** Reads a little-endian number. */
    long signed(int bytes) {
        return Long.reverseBytes(bigEndian(bytes)) >> (Long.SIZE - 8 * bytes);
    }

    /** Reads a little-endian number. */
    long unsigned(int bytes) {
        return Long.reverseBytes(bigEndian(bytes)) >>> (Long.SIZE - 8 * bytes);
    }

    /** Reads an unsigned number of variable size. */
    long length() {
        int first = next();
        if (first < LENGTH_32) {
            return first < LENGTH_14 ? first : ((long) (first & 0x3f) << 8 | next());
        }
        require(first <= LENGTH_64, "a length has an unknown encoding");
        return bigEndian(first == LENGTH_32 ? Integer.BYTES : Long.BYTES);
    }

    void skipLengths(int count) {
        for (int i = 0; i < count; i++) {
            length();
        }
    }

    /** Reads the number of the items that follow, each of which takes at least a byte. */
    long count() {
        return fitting(length());
    }

    byte[] bytes(long count) {
        long start = skip(count);
        byte[] bytes = allocate(count);
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, start, bytes, 0, bytes.length);
        return bytes;
    }

    byte[] string() {
        byte[][] whole = new byte[1][];
        string(Long.MAX_VALUE, part -> whole[0] = part);
        return whole[0];
    }

    /**
     * Reads a string, and passes it to {@code parts} in one or more parts. All but the last have
     * {@code partBytes} bytes.
     */
    void string(long partBytes, Consumer<byte[]> parts) {
        int first = peek();
        if (first >= INTEGER_8 && first < COMPRESSED) {
            parts.accept(Numbers.digits(signed(1 << (next() - INTEGER_8))));
            return;
        }
        Lzf compressed = null;
        long left;
        if (first == COMPRESSED) {
            skip(1);
            long storedBytes = count();
            left = length();
            compressed = new Lzf(slice(storedBytes), left);
        } else {
            left = count();
        }
        do {
            long size = Math.min(left, partBytes);
            parts.accept(compressed == null ? bytes(size) : compressed.fill(allocate(size)));
            left -= size;
        } while (left > 0);
    }

    /**
     * Checks that this many bytes may be held in memory at once. Throws if the guard refuses, or
     * above 1 GiB.
     */
    void hold(long bytes) {
        guard.accept(bytes);
        require(bytes <= ARRAY_BYTES_MAX, "an element is larger than 1 GiB");
    }

    byte[] allocate(long bytes) {
        hold(bytes);
        return new byte[(int) bytes];
    }

    private long fitting(long count) {
        if (count < 0 || count > remaining()) {
            throw new RdbException(
                    "a length of %s is declared, but only %s bytes follow"
                            .formatted(Long.toUnsignedString(count), remaining()));
        }
        return count;
    }
}
