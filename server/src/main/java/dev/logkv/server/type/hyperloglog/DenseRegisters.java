package dev.logkv.server.type.hyperloglog;

import dev.logkv.server.type.string.Longs;

/**
 * Registers of six bits. Four of them make a <i>group</i>: a little-endian number of three bytes.
 */
final class DenseRegisters implements Registers {
    static final int BITS = 6;
    static final int BYTES = COUNT * BITS / Byte.SIZE;
    private static final int MASK = (1 << BITS) - 1;
    private static final int GROUP_REGISTERS = 4;
    private static final int GROUP_BYTES = 3;

    private static final long LOW_BITS = 0x3f3f3f3f3f3f3f3fL;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private final byte[] bytes;

    /** Wraps encoded registers, and takes ownership of the array. */
    DenseRegisters(byte[] bytes) {
        this.bytes = bytes;
    }

    @Override
    public Outcome raise(int index, int rank) {
        int offset = index / GROUP_REGISTERS * GROUP_BYTES;
        int shift = index % GROUP_REGISTERS * BITS;
        int group = group(offset);
        int increase = rank - (group >>> shift & MASK);
        if (increase <= 0) {
            return Outcome.UNCHANGED;
        }
        group += increase << shift;
        for (int i = 0; i < GROUP_BYTES; i++) {
            bytes[offset + i] = (byte) (group >>> (i * Byte.SIZE));
        }
        return Outcome.RAISED;
    }

    @Override
    public void mergeInto(byte[] ranks) {
        for (int index = 0; index < COUNT; index += Long.BYTES) {
            Longs.set(ranks, index, max(Longs.get(ranks, index), eightAt(index)));
        }
    }

    /** Sets all registers. */
    void setAll(byte[] ranks) {
        for (int index = 0; index < COUNT; index += Long.BYTES) {
            long packed = Long.compress(Longs.get(ranks, index), LOW_BITS);
            int offset = index / Long.BYTES * BITS;
            if (offset + Long.BYTES <= BYTES) {
                Longs.set(bytes, offset, packed);
            } else {
                Longs.set(
                        bytes,
                        BYTES - Long.BYTES,
                        packed << 16 | (Longs.get(bytes, BYTES - Long.BYTES) & 0xffff));
            }
        }
    }

    /** Returns eight registers, one in each byte. */
    private long eightAt(int index) {
        int offset = index / Long.BYTES * BITS;
        return Long.expand(
                offset + Long.BYTES <= BYTES
                        ? Longs.get(bytes, offset)
                        : Longs.get(bytes, BYTES - Long.BYTES) >>> 16,
                LOW_BITS);
    }

    /** Returns the maximum in each byte. The bytes are below 128. */
    private static long max(long first, long second) {
        long isFirst = ((((first | HIGH_BITS) - second) & HIGH_BITS) >>> 7) * 0xff;
        return (first & isFirst) | (second & ~isFirst);
    }

    @Override
    public byte[] bytes() {
        return bytes;
    }

    private int group(int offset) {
        return (bytes[offset] & 0xff)
                | (bytes[offset + 1] & 0xff) << 8
                | (bytes[offset + 2] & 0xff) << 16;
    }
}
