package dev.logkv.engine.base.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests a range whose first and last granules are short, and that spans several chunks. */
class PieceSumsTest {
    private static final int FROM = 255;
    private static final int TO = 5_122;

    private final byte[] bytes = randomBytes();
    private final int stored = StoredChecksum.of(Arrays.copyOfRange(bytes, FROM, TO));
    private final PieceSums sums =
            new PieceSums(
                    MemorySegment.ofArray(bytes), FROM, TO, PieceSums.PIECE_BITS, new int[21], 0);

    @Test
    void matches_anyByteChanged_failsOnlyInItsPiece() {
        assertThat(sums.record(actual -> actual == stored)).isTrue();

        for (int at = 0; at < bytes.length; at++) {
            bytes[at] ^= 1;
            assertThat(sums.matches(FROM, Long.MAX_VALUE)).isEqualTo(at < FROM || at >= TO);
            assertThat(sums.matches(600, 601)).isEqualTo(at < 512 || at >= 768);
            bytes[at] ^= 1;
        }
    }

    @Test
    void copy_ofSomeBytes_hasTheirWholePiecesWithinTheRange() {
        assertThat(sums.record(actual -> actual == stored)).isTrue();

        assertThat(sums.copy(FROM, 257)).isEqualTo(Arrays.copyOfRange(bytes, FROM, 512));
        assertThat(sums.copy(600, TO + 9)).isEqualTo(Arrays.copyOfRange(bytes, 512, TO));
    }

    @Test
    void record_corruptRange_confirmsNoPiece() {
        bytes[TO - 1] ^= 1;

        assertThat(sums.record(actual -> actual == stored)).isFalse();
        assertThat(sums.matches(FROM, FROM + 1)).isFalse();
        assertThat(sums.copy(TO - 1, TO)).isNull();
    }

    private static byte[] randomBytes() {
        byte[] bytes = new byte[TO + 100];
        new SplittableRandom(1).nextBytes(bytes);
        return bytes;
    }
}
