package dev.logkv.engine.base.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that a single flipped bit is found and corrected, and other corruption is left alone. */
class FlippedBitTest {

    private final SplittableRandom random = new SplittableRandom(8);

    @Test
    void anyBit_isFoundAndSetRight() {
        for (int length : new int[] {1, 2, 252, 1_000}) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            int checksum = StoredChecksum.of(bytes);
            for (int bit = 0; bit < length * Byte.SIZE; bit += 1 + random.nextInt(length / 8 + 1)) {
                byte[] damaged = bytes.clone();
                damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);

                assertThat(FlippedBit.correct(damaged, checksum)).isEqualTo(bit / Byte.SIZE);
                assertThat(damaged).isEqualTo(bytes);
            }
        }
    }

    @Test
    void otherDamage_isLeftAsItIs() {
        byte[] bytes = new byte[252];
        random.nextBytes(bytes);
        int checksum = StoredChecksum.of(bytes);
        for (int i = 0; i < 200; i++) {
            byte[] damaged = bytes.clone();
            damaged[i] ^= 0x11;
            byte[] before = damaged.clone();

            assertThat(FlippedBit.correct(damaged, checksum)).isEqualTo(-1);
            assertThat(damaged).isEqualTo(before);
        }
        assertThat(FlippedBit.correct(bytes.clone(), checksum)).isEqualTo(-1);
        assertThat(FlippedBit.correct(new byte[0], 1)).isEqualTo(-1);
    }
}
