package dev.logkv.benchmarks.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A hardware baseline: an array of fixed slots in a memory-mapped file, indexed by the entry number
 * at the end of the key. A put or get is one copy to or from uncached memory, with no search. It
 * accepts only the suite's own keys.
 *
 * <p>Scans read a sorted copy, which is rebuilt when it lacks the start key or when the puts since
 * exceed a tenth of its entries. A synced put is one positional write and one fsync.
 */
final class LimitEngine implements Engine {

    private static final ValueLayout.OfLong VERSION = ValueLayout.JAVA_LONG;
    private static final ValueLayout.OfLong WORD =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final VarHandle VERSIONS = VERSION.varHandle();

    /** Writes of this size make the kernel cache the file in huge pages. */
    private static final int CALL_BYTES = 2 << 20;

    /** A prime larger than any capacity, so that no two entries share a slot. */
    private static final long SPREAD = 2_654_435_761L;

    private static final int HEAD_BYTES = Long.BYTES;
    private static final int KEY_BYTES = 2 * Long.BYTES;

    private final FileChannel file;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment slots;
    private final long capacity;
    private final int valueBytes;
    private final long stride;
    private final boolean synced;
    private final AtomicInteger puts = new AtomicInteger();

    private volatile Order order = new Order(MemorySegment.NULL, new int[0], 0);

    /** A sorted copy of the entries. */
    private static final class Order {

        private final MemorySegment entries;

        /** The position in the copy, by entry number. */
        private final int[] places;

        /** The put count when the copy was made. */
        private final int puts;

        Order(MemorySegment entries, int[] places, int puts) {
            this.entries = entries;
            this.places = places;
            this.puts = puts;
        }
    }

    LimitEngine(Path path, Scale scale) {
        if (scale.keyBytes() != KEY_BYTES) {
            throw new IllegalArgumentException(
                    "key size is " + scale.keyBytes() + "; must be " + KEY_BYTES);
        }
        this.capacity = scale.capacity();
        this.valueBytes = scale.valueBytes();
        this.stride = (HEAD_BYTES + KEY_BYTES + valueBytes + 7L) & -8L;
        this.synced = scale.synced();
        try {
            this.file =
                    FileChannel.open(
                            path,
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE);
            ByteBuffer zeros = ByteBuffer.allocateDirect(CALL_BYTES);
            for (long at = 0; at < capacity * stride; at += CALL_BYTES) {
                file.write(zeros.clear(), at);
            }
            this.slots = file.map(FileChannel.MapMode.READ_WRITE, 0, capacity * stride, arena);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long numberOf(byte[] key) {
        return MemorySegment.ofArray(key).get(WORD, Long.BYTES);
    }

    /**
     * Returns the slot of an entry, or an arbitrary slot for a number beyond the capacity.
     * Consecutive numbers get distant slots, so that a fill does not benefit from the CPU cache.
     */
    private long placeOf(long number) {
        return number < capacity
                ? number * SPREAD % capacity
                : ((number * 0x9E3779B97F4A7C15L) >>> 1) % capacity;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        long at = placeOf(numberOf(key)) * stride;
        if (synced) {
            putSynced(at, key, value);
        } else {
            // A seqlock: the version is odd during the write, which makes readers retry.
            long version = slots.get(VERSION, at);
            VERSIONS.setOpaque(slots, at, version + 1);
            VarHandle.storeStoreFence();
            MemorySegment.copy(key, 0, slots, ValueLayout.JAVA_BYTE, at + HEAD_BYTES, KEY_BYTES);
            MemorySegment.copy(
                    value,
                    0,
                    slots,
                    ValueLayout.JAVA_BYTE,
                    at + HEAD_BYTES + KEY_BYTES,
                    valueBytes);
            VERSIONS.setRelease(slots, at, version + 2);
        }
        puts.setPlain(puts.getPlain() + 1); // approximate: increments may be lost
    }

    private void putSynced(long at, byte[] key, byte[] value) {
        ByteBuffer entry = ByteBuffer.allocate((int) stride).order(ByteOrder.nativeOrder());
        entry.putLong(2).put(key).put(value).clear();
        try {
            file.write(entry, at);
            file.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        long number = numberOf(key);
        long at = placeOf(number) * stride;
        while (true) {
            long version = (long) VERSIONS.getAcquire(slots, at);
            if (version == 0 || slots.get(WORD, at + HEAD_BYTES + Long.BYTES) != number) {
                return null;
            }
            byte[] value = valueAt(slots, at);
            VarHandle.loadLoadFence();
            if ((version & 1) == 0 && (long) VERSIONS.getOpaque(slots, at) == version) {
                return value;
            }
        }
    }

    private byte[] valueAt(MemorySegment entries, long at) {
        byte[] value = new byte[valueBytes];
        long from = at + HEAD_BYTES + KEY_BYTES;
        MemorySegment.copy(entries, ValueLayout.JAVA_BYTE, from, value, 0, valueBytes);
        return value;
    }

    @Override
    public void delete(byte[] key) {
        slots.set(VERSION, placeOf(numberOf(key)) * stride, 0);
    }

    @Override
    public EntryCursor scan(byte @Nullable [] from, boolean reversed) {
        long first = from == null ? 0 : numberOf(from);
        Order present = order;
        if (!isNewEnough(present, first)) {
            present = sorted(first);
        }
        int count = present.places.length;
        int start = from != null ? present.places[(int) first] : reversed ? count - 1 : 0;
        return new Scan(present.entries, start, reversed ? -1 : 1, count);
    }

    /** Returns whether the sorted copy can serve a scan from an entry. */
    private boolean isNewEnough(Order copy, long first) {
        return first < copy.places.length && puts.getPlain() - copy.puts <= copy.places.length / 10;
    }

    private synchronized Order sorted(long first) {
        if (isNewEnough(order, first)) {
            return order; // another thread has just rebuilt it
        }
        int before = puts.getPlain();
        int count = 0;
        while (count < capacity && slots.get(VERSION, placeOf(count) * stride) != 0) {
            count++;
        }
        long[] prefixes = new long[count]; // all distinct
        for (int i = 0; i < count; i++) {
            prefixes[i] = prefix(i);
        }
        Arrays.sort(prefixes);
        MemorySegment entries = Arena.ofAuto().allocate(Math.max(1, count * stride), Long.BYTES);
        int[] places = new int[count];
        for (int i = 0; i < count; i++) {
            places[i] = Arrays.binarySearch(prefixes, prefix(i));
            MemorySegment.copy(slots, placeOf(i) * stride, entries, places[i] * stride, stride);
        }
        order = new Order(entries, places, before);
        return order;
    }

    /** Returns the key's sort prefix, converted for signed comparison. */
    private long prefix(int number) {
        return slots.get(WORD, placeOf(number) * stride + HEAD_BYTES) ^ Long.MIN_VALUE;
    }

    @Override
    public void settle() {
        // There is no work in the background.
    }

    @Override
    public void close() {
        arena.close();
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A scan over the sorted copy. */
    private final class Scan implements EntryCursor {

        private final MemorySegment entries;
        private final int step;
        private final int count;
        private int next;
        private long at;

        Scan(MemorySegment entries, int start, int step, int count) {
            this.entries = entries;
            this.next = start;
            this.step = step;
            this.count = count;
        }

        @Override
        public boolean next() {
            if (next < 0 || next >= count) {
                return false;
            }
            at = next * stride;
            next += step;
            return true;
        }

        @Override
        public byte[] key() {
            byte[] key = new byte[KEY_BYTES];
            MemorySegment.copy(entries, ValueLayout.JAVA_BYTE, at + HEAD_BYTES, key, 0, KEY_BYTES);
            return key;
        }

        @Override
        public byte[] value() {
            return valueAt(entries, at);
        }

        @Override
        public void close() {
            // There is nothing to release.
        }
    }
}
