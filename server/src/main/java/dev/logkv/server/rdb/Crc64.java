package dev.logkv.server.rdb;

import java.lang.foreign.MemorySegment;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/** The RDB format's checksum: a reflected CRC-64 with the Jones polynomial, which starts at 0. */
final class Crc64 {
    private static final long POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
    private static final long[] TABLE = LongStream.range(0, 256).map(Crc64::remainder).toArray();
    private static final int PART_BYTES = 16 << 10;

    private Crc64() {}

    /**
     * Returns the checksum of a memory segment.
     *
     * @param guard receives the size of each chunk before it is copied to the heap, and may throw
     */
    static long of(MemorySegment bytes, LongConsumer guard) {
        long crc = 0;
        for (var input = new RdbInput(bytes, guard); input.remaining() > 0; ) {
            crc = update(crc, input.bytes(Math.min(PART_BYTES, input.remaining())));
        }
        return crc;
    }

    static long update(long before, byte[] bytes) {
        long crc = before;
        for (byte next : bytes) {
            crc = TABLE[((int) crc ^ next) & 0xff] ^ (crc >>> 8);
        }
        return crc;
    }

    private static long remainder(long value) {
        long rest = value;
        for (int bit = 0; bit < 8; bit++) {
            rest = (rest >>> 1) ^ ((rest & 1) * POLYNOMIAL);
        }
        return rest;
    }
}
