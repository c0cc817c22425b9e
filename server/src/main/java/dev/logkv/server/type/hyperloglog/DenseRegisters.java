package dev.logkv.server.type.hyperloglog;

/**
 * Registers of six bits. Four of them make a <i>group</i>: a little-endian number of three bytes.
 */
final class DenseRegisters implements Registers {
    static final int BITS = 6;
    static final int BYTES = COUNT * BITS / Byte.SIZE;
    private static final int MASK = (1 << BITS) - 1;
    private static final int GROUP_REGISTERS = 4;
    private static final int GROUP_BYTES = 3;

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
        int index = 0;
        for (int offset = 0; offset < BYTES; offset += GROUP_BYTES) {
            int group = group(offset);
            for (int i = 0; i < GROUP_REGISTERS; i++, index++) {
                ranks[index] = (byte) Math.max(ranks[index], group >>> (i * BITS) & MASK);
            }
        }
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
