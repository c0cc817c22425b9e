package dev.logkv.engine.base.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the variable-length encoding of {@code long} values, and the rejection of malformed input.
 */
class VarintLongTest {

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 127, 128, 16_383, 16_384, (1L << 35) - 1, 1L << 56, Long.MAX_VALUE})
    void write_thenRead_givesTheValueAndItsLength(long value) {
        byte[] array = new byte[12];
        MemorySegment bytes = MemorySegment.ofArray(array);
        long end = Varint.write(array, 1, value);
        assertThat(end - 1).isEqualTo(Varint.bytes(value));
        assertThat(Varint.readLong(bytes, 1)).isEqualTo(value);
        assertThat(Varint.readLongChecked(bytes, 1, end)).isEqualTo(value);
        assertThat(Varint.readLongChecked(bytes, 1, end - 1)).isEqualTo(-1);
    }

    @Test
    void read_whateverLiesBehind_givesTheValue() {
        for (int bits = 0; bits < Long.SIZE; bits++) {
            long value = (1L << bits) - 1;
            for (int behind = 0; behind < 12; behind++) {
                byte[] bytes = new byte[3 + Varint.bytes(value) + behind];
                for (int filler : new int[] {0, 1, 0x7f, 0x80, 0xff}) {
                    Arrays.fill(bytes, (byte) filler);
                    MemorySegment segment = MemorySegment.ofArray(bytes);
                    Varint.write(bytes, 3, value);
                    assertThat(Varint.readLongChecked(segment, 3, bytes.length)).isEqualTo(value);
                    assertThat(Varint.bytesAt(segment, 3)).isEqualTo(Varint.bytes(value));
                    assertThat(Varint.readLong(segment, 3))
                            .as("%d, %d bytes of %d behind", value, behind, filler)
                            .isEqualTo(value);
                }
            }
        }
    }

    @Test
    void readChecked_longerThanNeededBeforeOtherBytes_isRefused() {
        byte[] bytes = Arrays.copyOf(new byte[] {(byte) 0x81, 0}, 16);

        assertThat(Varint.readLongChecked(MemorySegment.ofArray(bytes), 0, bytes.length))
                .isEqualTo(-1);
    }

    @Test
    void readChecked_longerThanNeededOrEndless_isRefused() {
        MemorySegment zeroInTwoBytes = MemorySegment.ofArray(new byte[] {(byte) 0x80, 0});
        assertThat(Varint.readLongChecked(zeroInTwoBytes, 0, 2)).isEqualTo(-1);
        byte[] endless = new byte[10];
        Arrays.fill(endless, (byte) 0xff);
        assertThat(Varint.readLongChecked(MemorySegment.ofArray(endless), 0, 10)).isEqualTo(-1);
    }
}
