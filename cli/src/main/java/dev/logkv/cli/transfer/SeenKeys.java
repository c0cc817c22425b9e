package dev.logkv.cli.transfer;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.logkv.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Finds the repeated keys of one import by their hashes: 88 bits of each key, and 40 bits of its
 * first value and expiry. The hashes are off the heap, and in a temporary file if they are many.
 * Not thread-safe.
 *
 * <p>Many files are sorted by key. While the keys ascend, each one is known to be new, and its
 * hashes are only appended to a list.
 */
final class SeenKeys implements AutoCloseable {

    /** How an entry relates to the earlier ones. */
    enum Match {
        NEW,
        /** The first entry with this key was the same. */
        EQUAL,
        /** The first entry with this key had another value or expiry. */
        DIFFERENT
    }

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long FACTOR = 0x9e37_79b9_7f4a_7c15L;
    private static final int VALUE_BITS = 40;
    private static final int SLOT_BYTES = 2 * Long.BYTES;

    private final boolean hasObjects;
    private final long memoryBytesMax;
    private Arena arena = Arena.ofConfined();

    /**
     * A plain list while the keys ascend, and afterwards an open-addressing table. A slot has a
     * hash of the key, which is 0 if the slot is free, and a tag with the remaining bits.
     */
    private MemorySegment slots = arena.allocate(SLOT_BYTES << 10, Long.BYTES);

    private long used;
    private boolean isInOrder = true;
    private byte[] greatest = {};

    /**
     * Creates an empty set.
     *
     * @param hasObjects whether the values are JSON objects, which are equal whatever their spacing
     *     and the order of their members
     */
    SeenKeys(boolean hasObjects) {
        this(hasObjects, Runtime.getRuntime().maxMemory() / 4);
    }

    /** Creates a set that moves to a file when it exceeds a size. */
    SeenKeys(boolean hasObjects, long memoryBytesMax) {
        this.hasObjects = hasObjects;
        this.memoryBytesMax = memoryBytesMax;
    }

    Match add(Entry entry) {
        byte[] key = entry.key();
        long expiry = entry.expiry() == null ? 0 : entry.expiry().toEpochMilli();
        long hash = hash(key, 0);
        long value = hasObjects ? hashMembers(entry.value(), expiry) : hash(entry.value(), expiry);
        long tag = (hash(key, 1) << VALUE_BITS) | (value >>> (Long.SIZE - VALUE_BITS));
        if (isInOrder && used > 0 && Arrays.compareUnsigned(key, greatest) <= 0) {
            isInOrder = false;
            resize(capacity());
        }
        if (used >= capacity() / 4 * 3) {
            resize(capacity() * 2);
        }
        greatest = key;
        return insert(hash == 0 ? 1 : hash, tag);
    }

    private long capacity() {
        return slots.byteSize() / SLOT_BYTES;
    }

    private Match insert(long hash, long tag) {
        long capacity = capacity();
        // The high bits choose the slot, so that a resize writes the new table sequentially.
        long slot = isInOrder ? used : Math.unsignedMultiplyHigh(hash, capacity);
        for (long found;
                (found = slots.getAtIndex(JAVA_LONG, 2 * slot)) != 0;
                slot = (slot + 1) & (capacity - 1)) {
            long difference = slots.getAtIndex(JAVA_LONG, 2 * slot + 1) ^ tag;
            if (found == hash && difference >>> VALUE_BITS == 0) {
                return difference == 0 ? Match.EQUAL : Match.DIFFERENT;
            }
        }
        slots.setAtIndex(JAVA_LONG, 2 * slot, hash);
        slots.setAtIndex(JAVA_LONG, 2 * slot + 1, tag);
        used++;
        return Match.NEW;
    }

    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    private void resize(long capacity) {
        MemorySegment old = slots;
        try (Arena _ = arena) {
            arena = Arena.ofConfined();
            long bytes = capacity * SLOT_BYTES;
            slots = bytes <= memoryBytesMax ? arena.allocate(bytes, Long.BYTES) : map(bytes);
            used = 0;
            for (long at = 0; at < old.byteSize(); at += SLOT_BYTES) {
                if (old.get(JAVA_LONG, at) != 0) {
                    insert(old.get(JAVA_LONG, at), old.get(JAVA_LONG, at + Long.BYTES));
                }
            }
        }
    }

    private MemorySegment map(long bytes) {
        try {
            Path file = Files.createTempFile("logkv-keys", "");
            try (var channel = FileChannel.open(file, READ, WRITE, DELETE_ON_CLOSE)) {
                // Write the zeros, so that a full disk fails here and not at an access to the
                // mapping.
                var zeros = ByteBuffer.allocate(1 << 16);
                while (channel.position() < bytes) {
                    channel.write(zeros.clear());
                }
                return channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    new IOException(
                            "cannot keep the keys of this import in a temporary file (%s); name another directory with JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR, or omit the check of repeated keys with --bulk --on-duplicate replace"
                                    .formatted(e.getMessage()),
                            e));
        }
    }

    @Override
    public void close() {
        arena.close();
    }

    private static long hash(byte[] bytes, long seed) {
        long hash = mix(mix(seed) + bytes.length);
        int i = 0;
        for (; i <= bytes.length - Long.BYTES; i += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(bytes, i));
        }
        long rest = 0;
        for (; i < bytes.length; i++) {
            rest = (rest << Byte.SIZE) | (bytes[i] & 0xff);
        }
        return mix(hash ^ rest);
    }

    /** Sums the hashes of an object's members, without the white space outside strings. */
    private static long hashMembers(byte[] json, long seed) {
        long sum = seed;
        long member = 0;
        int depth = 0;
        boolean isInString = false;
        boolean isEscaped = false;
        for (byte b : json) {
            if (isInString) {
                isInString = isEscaped || b != '"';
                isEscaped = !isEscaped && b == '\\';
            } else if (b <= ' ' || ((b == '{' || b == '[') && ++depth == 1)) {
                continue;
            } else if ((b == ',' && depth == 1) || ((b == '}' || b == ']') && --depth == 0)) {
                sum += mix(member);
                member = 0;
                continue;
            } else {
                isInString = b == '"';
            }
            member = (member ^ b) * FACTOR;
        }
        return mix(sum + member);
    }

    private static long mix(long bits) {
        long product = bits * FACTOR;
        product = (product ^ (product >>> 32)) * FACTOR;
        return product ^ (product >>> 32);
    }
}
