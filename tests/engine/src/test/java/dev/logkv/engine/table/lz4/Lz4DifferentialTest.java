package dev.logkv.engine.table.lz4;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Effort;
import dev.logkv.engine.base.compression.BlockCompressor;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that this codec and lz4-java each decode what the other encodes. */
class Lz4DifferentialTest {
    private static final LZ4Factory REFERENCE = LZ4Factory.safeInstance();

    /** Around the end-of-block rules, the decoder's short copies and each further length byte. */
    private static final int[] LENGTHS = {
        0, 1, 3, 4, 5, 7, 8, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 31, 32, 33, 269, 270, 271, 273,
        274, 275, 525, 529
    };

    private final BlockCompressor codec = Lz4.PLAIN;
    private final SplittableRandom random = new SplittableRandom(Effort.seed(1));

    @Test
    void literalsAndMatches_ofCriticalLengths_areDecoded() {
        for (int literals : LENGTHS) {
            for (int match : LENGTHS) {
                for (int tail : new int[] {0, 5, 12, 33}) {
                    byte[] source = noise(1 + literals + match + tail);
                    repeat(source, 1 + literals, match, 1 + literals);
                    check(source);
                }
            }
        }
    }

    @Test
    void matches_thatOverlapTheirOutput_areDecoded() {
        for (int distance = 1; distance <= 33; distance++) {
            for (int match : LENGTHS) {
                byte[] source = noise(distance + match + 40);
                repeat(source, distance, match, distance);
                check(source);
            }
        }
    }

    /** The encoder remembers only 16 bits of a position. */
    @ParameterizedTest
    @ValueSource(ints = {65_534, 65_535, 65_536, 65_537, 131_072})
    void matches_aroundTheGreatestDistance_areDecoded(int distance) {
        byte[] source = new byte[distance + 200];
        System.arraycopy(noise(100), 0, source, 0, 100);
        repeat(source, distance, 100, distance);
        check(source);
    }

    @Test
    void inputs_ofUpToOneMebibyte_areDecoded() {
        check(new byte[1 << 20]);
        check(noise(1 << 20));
        check(withMatches(1 << 20));
        for (int i = Effort.of(100, 2_000); i > 0; i--) {
            check(withMatches(random.nextInt(1, 2 << random.nextInt(18))));
        }
    }

    @Test
    void compress_targetOfAnyLength_fitsOrRefuses() {
        byte[] source = withMatches(2_000);
        byte[] expected = compress(source);
        for (int length = 0; length < expected.length + 20; length++) {
            byte[] target = new byte[length];
            int bytes = codec.compress(source, source.length, target);
            assertThat(bytes < 0 ? expected : Arrays.copyOf(target, bytes)).isEqualTo(expected);
            assertThat(bytes >= 0 || length < expected.length + 5).isTrue();
        }
    }

    /** Eight literals, a match of four, and literals that select the short or the long copy. */
    @ParameterizedTest
    @ValueSource(ints = {0, 9, 65_535})
    void decompress_distanceZeroOrBeforeTheStart_fails(int distance) {
        for (int tail : new int[] {15, 100}) {
            byte[] block =
                    Arrays.copyOf(HexFormat.of().parseHex("8001020304050607080800f0"), 13 + tail);
            block[12] = (byte) (tail - 15);
            byte[] target = new byte[12 + tail];
            codec.decompress(block, block.length, target, target.length);
            assertThat(target).startsWith(1, 2, 3, 4, 5, 6, 7, 8, 1, 2, 3, 4, 0);

            block[9] = (byte) distance;
            block[10] = (byte) (distance >>> 8);
            assertThatThrownBy(() -> codec.decompress(block, block.length, target, target.length))
                    .isInstanceOf(RuntimeException.class);
        }
    }

    /** The rest of the block follows in the array, and must not be used. */
    @Test
    void decompress_truncatedBlock_fails() {
        byte[] source = withMatches(1_000);
        byte[] block = compress(source);
        for (int length = 0; length < block.length; length++) {
            int truncated = length;
            assertThatThrownBy(() -> codec.decompress(block, truncated, source, source.length))
                    .isInstanceOf(RuntimeException.class);
        }
    }

    private void check(byte[] source) {
        byte[] block = compress(source);
        assertThat(decompress(block, source.length)).isEqualTo(source);
        for (LZ4Compressor other :
                List.of(REFERENCE.fastCompressor(), REFERENCE.highCompressor(1))) {
            assertThat(decompress(other.compress(source), source.length)).isEqualTo(source);
        }
    }

    private byte[] compress(byte[] source) {
        byte[] target = new byte[source.length + source.length / 255 + 16];
        return Arrays.copyOf(target, codec.compress(source, source.length, target));
    }

    private byte[] decompress(byte[] block, int length) {
        byte[] target = noise(length);
        codec.decompress(block, block.length, target, length);
        return target;
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns noise with repetitions of all orders of length and distance. */
    private byte[] withMatches(int length) {
        byte[] bytes = noise(length);
        for (int at = 1; at < length; at += random.nextInt(1 << random.nextInt(7))) {
            int match = Math.min(length - at, 1 + random.nextInt(1 << random.nextInt(10)));
            repeat(bytes, at, match, 1 + random.nextInt(Math.min(at, 1 << random.nextInt(18))));
            at += match;
        }
        return bytes;
    }

    private static void repeat(byte[] bytes, int from, int count, int distance) {
        for (int at = from; at < from + count; at++) {
            bytes[at] = bytes[at - distance];
        }
    }
}
