package dev.logkv.engine.base.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FingerprintTest {
    private static final int FROM = 3;

    @Test
    void of_anyLength_dependsOnExactlyItsBytes() {
        byte[] bytes = new byte[FROM + 40];
        new SplittableRandom(1).nextBytes(bytes);
        MemorySegment segment = MemorySegment.ofArray(bytes);
        for (int length = 0; FROM + length <= bytes.length; length++) {
            int intact = Fingerprint.of(segment, FROM, length);
            for (int at = 0; at < bytes.length; at++) {
                bytes[at] ^= (byte) (1 << (at % Byte.SIZE));
                int actual = Fingerprint.of(segment, FROM, length);
                assertThat(actual == intact).isEqualTo(at < FROM || at >= FROM + length);
                bytes[at] ^= (byte) (1 << (at % Byte.SIZE));
            }
        }
    }
}
