package dev.logkv.engine.table.format;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Segments;
import java.lang.foreign.MemorySegment;
import java.util.stream.LongStream;

/**
 * The lines of a table's <i>locator</i>, a hash table that is both its filter and its index for
 * gets. A key whose home line is full goes to the next line with room, and the full line gets the
 * overflow bit. Keys are entered in order, so the slots that a lookup meets before the key's own
 * belong to earlier keys.
 *
 * <p>Each key has a slot, which consists of a tag byte from the key's hash and a 32-bit number. The
 * number's low bits are the file offset of the key's piece, and its high bits are further bits of
 * the hash.
 *
 * <pre>
 * line := 12 tags u8, 12 numbers u32, checksum and overflow bit u32
 * </pre>
 *
 * @param table the table's number, which salts the checksums
 * @param offsetBits the bits of a slot's number that hold the offset
 */
public record LocatorLines(long table, int offsetBits) {

    public static final int LINE_BYTES = 64;
    public static final int SLOTS = 12;

    /** A piece with the newest version of a key must start before this offset. */
    private static final long OFFSET_LIMIT = 1L << Integer.SIZE;

    private static final int TRAILER = LINE_BYTES - Integer.BYTES;
    private static final int OVERFLOW = 1;

    /** Two lines have room for 24 keys, and get this many on average. */
    private static final int KEYS_OF_TWO_LINES = 21;

    // The keys of the checksum. On disk: never change.
    private static final long FIRST_KEY = 0x243F6A8885A308D3L;
    private static final long SECOND_KEY = 0x13198A2E03707345L;
    private static final long STEP = 0x9E3779B97F4A7C15L;

    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long LOW_BITS = 0x7f7f7f7f7f7f7f7fL;

    /** Moves the lowest bit of each byte to the highest byte. */
    private static final long GATHER = 0x0102040810204080L;

    public static LocatorLines of(long table, long locatorOffset) {
        return new LocatorLines(
                table,
                Math.min(Integer.SIZE, Long.SIZE - Long.numberOfLeadingZeros(locatorOffset)));
    }

    public static long lines(long keys) {
        return Math.ceilDiv(2 * keys, KEYS_OF_TWO_LINES);
    }

    /** Returns whether a range of a file may be the padding before its locator. */
    public static boolean isPadding(MemorySegment file, long from, long to) {
        return to - from < LINE_BYTES
                && LongStream.range(from, to).allMatch(at -> file.get(Layouts.U8, at) == 0);
    }

    /** Returns the line at which the probes for a hash start. */
    public static long home(long hash, long lines) {
        return Math.unsignedMultiplyHigh(hash, lines);
    }

    private static int tag(long hash) {
        return Math.max(1, (int) hash & 0xff);
    }

    /** Returns a slot's number without its offset. */
    private int upperTag(long hash) {
        return (int) (hash >>> Byte.SIZE << offsetBits);
    }

    /** Returns a bit for each slot of a line that has a hash's tag byte. */
    public static int candidates(MemorySegment bytes, long line, long hash) {
        long tags = tag(hash) * EACH_BYTE;
        int low = zeroBytes(Segments.u64(bytes, line) ^ tags);
        int high = zeroBytes(Segments.u64(bytes, line + Long.BYTES) ^ tags);
        return (low | high << Long.BYTES) & ((1 << SLOTS) - 1);
    }

    private static int zeroBytes(long word) {
        long zeros = ~(((word & LOW_BITS) + LOW_BITS) | word | LOW_BITS);
        return (int) (((zeros >>> (Byte.SIZE - 1)) * GATHER) >>> (Long.SIZE - Byte.SIZE));
    }

    /** Returns the offset in a slot, or a negative number if the rest of its tag differs. */
    public long offset(MemorySegment bytes, long line, int slot, long hash) {
        long offset =
                Integer.toUnsignedLong(
                        (int) Segments.u64(bytes, numberAt(line, slot)) ^ upperTag(hash));
        return offset >>> offsetBits == 0 ? offset : -1;
    }

    private static long numberAt(long line, int slot) {
        return line + SLOTS + (long) slot * Integer.BYTES;
    }

    public static int usedSlots(MemorySegment bytes, long line) {
        return (int)
                LongStream.range(line, line + SLOTS)
                        .filter(at -> Segments.u8(bytes, at) != 0)
                        .count();
    }

    public static boolean overflows(MemorySegment bytes, long line) {
        return (Segments.u8(bytes, line + TRAILER) & OVERFLOW) != 0;
    }

    /**
     * Returns whether a line matches its checksum.
     *
     * @param number the line's number in the locator
     */
    public boolean isIntact(MemorySegment bytes, long line, long number) {
        long last = Segments.u64(bytes, line + LINE_BYTES - Long.BYTES);
        return trailer(bytes, line, number, last) == (int) (last >>> Integer.SIZE);
    }

    /**
     * Computes a line's last four bytes. The checksum is a hash, which takes a third of the time of
     * a CRC of so few bytes.
     */
    private int trailer(MemorySegment bytes, long line, long number, long lastWord) {
        long last = lastWord & ((2L << Integer.SIZE) - 1);
        long sum =
                Salt.of(table, number)
                        + mix(0, Segments.u64(bytes, line), Segments.u64(bytes, line + 8))
                        + mix(1, Segments.u64(bytes, line + 16), Segments.u64(bytes, line + 24))
                        + mix(2, Segments.u64(bytes, line + 32), Segments.u64(bytes, line + 40))
                        + mix(3, Segments.u64(bytes, line + 48), last);
        return ((int) KeyHash.fold(sum, STEP) & ~OVERFLOW) | (int) (last >>> Integer.SIZE);
    }

    private static long mix(int pair, long first, long second) {
        return KeyHash.fold(first ^ (FIRST_KEY + pair * STEP), second ^ SECOND_KEY);
    }

    /** Completes the lines, once all keys are {@linkplain #enter entered}. */
    public void finish(MemorySegment target, byte[] used) {
        for (int number = 0; number < used.length; number++) {
            long line = (long) number * LINE_BYTES;
            target.set(Layouts.U32, line + TRAILER, used[number] > SLOTS ? OVERFLOW : 0);
            seal(target, line, number);
        }
    }

    /** Writes the checksum of a line. */
    public void seal(MemorySegment target, long line, long number) {
        long last = target.get(Layouts.U64, line + LINE_BYTES - Long.BYTES);
        target.set(Layouts.U32, line + TRAILER, trailer(target, line, number, last));
    }

    /**
     * Enters a key into zeroed memory.
     *
     * @param used the number of used slots of each line, plus one if it has overflowed. Counting
     *     them on the heap saves waiting for a cache miss in the target
     */
    public void enter(MemorySegment target, byte[] used, long hash, long offset) {
        if (offset >= OFFSET_LIMIT) {
            throw new IllegalStateException("a table cannot have a key at offset " + offset);
        }
        int number = (int) home(hash, used.length);
        while (used[number] >= SLOTS) {
            used[number] = SLOTS + 1;
            number = number + 1 == used.length ? 0 : number + 1;
        }
        long line = (long) number * LINE_BYTES;
        int slot = used[number]++;
        target.set(Layouts.U8, line + slot, (byte) tag(hash));
        target.set(Layouts.U32, numberAt(line, slot), upperTag(hash) | (int) offset);
    }
}
