package dev.logkv.engine.table;

import dev.logkv.engine.base.compression.BlockCompressor;
import java.util.Arrays;

/**
 * A test compressor, loaded as a service, that run-length encodes zero bytes and copies all others.
 */
public final class ZeroRuns implements BlockCompressor {

    static final byte ID = 100;

    @Override
    public byte id() {
        return ID;
    }

    @Override
    public int compress(byte[] source, int sourceBytes, byte[] target) {
        int to = 0;
        for (int from = 0; from < sourceBytes; ) {
            int run = 0;
            while (run < 255 && from + run < sourceBytes && source[from + run] == 0) {
                run++;
            }
            if (to + 2 > target.length) {
                return -1;
            }
            target[to++] = source[from];
            if (run > 0) {
                target[to++] = (byte) run;
            }
            from += Math.max(1, run);
        }
        return to;
    }

    @Override
    public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        int to = 0;
        for (int from = 0; from < sourceBytes; from++) {
            if (source[from] != 0) {
                target[to++] = source[from];
            } else {
                int run = source[++from] & 0xff;
                Arrays.fill(target, to, to + run, (byte) 0);
                to += run;
            }
        }
        if (to != targetBytes) {
            throw new IllegalArgumentException("%s bytes, not %s".formatted(to, targetBytes));
        }
    }
}
