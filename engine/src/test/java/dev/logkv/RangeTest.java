package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the bounds of key ranges, including prefixes and open ends. */
class RangeTest {

    private static final byte[] NONE = {};

    /** In ascending order. */
    private static final List<byte[]> KEYS =
            List.of(
                    NONE,
                    bytes(0),
                    bytes(1),
                    bytes(1, 0),
                    bytes(1, 0xff),
                    bytes(2),
                    bytes(0xfe, 0xff),
                    bytes(0xff),
                    bytes(0xff, 0),
                    bytes(0xff, 0xff),
                    bytes(0xff, 0xff, 0xff));

    private static byte[] bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return bytes;
    }

    /** Ranges of all kinds, whose bounds are null, empty, or neither. */
    private static List<Range> ranges() {
        return List.of(
                Range.all(),
                Range.prefix(NONE),
                Range.prefix(bytes(1)),
                Range.prefix(bytes(1, 0xff)),
                Range.prefix(bytes(0xff)),
                Range.prefix(bytes(0xff, 0xff)),
                Range.from(bytes(1)),
                Range.to(bytes(2)),
                Range.to(NONE),
                Range.of(bytes(1), bytes(2)),
                Range.of(bytes(2), bytes(1)),
                Range.prefix(bytes(0xff)).reversed().limit(3));
    }

    @Test
    void boundsOfAnyRange_makeTheSameRange() {
        for (Range range : ranges()) {
            Range copy = Range.of(range.from(), range.to());

            assertThat(range.isReversed() ? copy.reversed().limit(range.limit()) : copy)
                    .isEqualTo(range);
        }
    }

    @Test
    void boundsOfAnyTwoRanges_makeTheRangeBetweenThem() {
        for (Range lower : ranges()) {
            for (Range upper : ranges()) {
                Range range = Range.of(lower.from(), upper.to());
                for (byte[] key : KEYS) {
                    boolean isBehind = lower.from() == null || isBelow(lower.from(), key, true);
                    boolean isBefore = upper.to() == null || isBelow(key, upper.to(), false);
                    assertThat(range.contains(key))
                            .as("%s has %s", range, Arrays.toString(key))
                            .isEqualTo(isBehind && isBefore);
                }
            }
        }
    }

    private static boolean isBelow(byte[] one, byte[] other, boolean orSame) {
        return Arrays.compareUnsigned(one, other) < (orSame ? 1 : 0);
    }

    @Test
    void upToTheEndOfAPrefix_hasAllKeysWithIt() {
        for (byte[] prefix : KEYS) {
            Range range = Range.to(Range.prefix(prefix).to());
            for (byte[] key : KEYS) {
                boolean expected =
                        Arrays.compareUnsigned(key, prefix) <= 0
                                || Range.prefix(prefix).contains(key);
                assertThat(range.contains(key)).as("%s", range).isEqualTo(expected);
            }
        }
    }

    /**
     * A null bound must not mean all keys: a caller that resumes after the last prefix expects
     * none.
     */
    @Test
    @SuppressWarnings("NullAway") // simulates a caller without null checking
    void behindAPrefixThatNothingIsBehind_isRefusedInWords() {
        assertThatThrownBy(() -> Range.from(Range.prefix(bytes(0xff)).to()))
                .isInstanceOf(NullPointerException.class)
                .hasMessageContaining("no key follows");
    }

    @Test
    void prefix_hasTheKeysThatBeginWithIt() {
        for (byte[] prefix : KEYS) {
            for (byte[] key : KEYS) {
                boolean begins =
                        key.length >= prefix.length
                                && Arrays.equals(Arrays.copyOf(key, prefix.length), prefix);
                assertThat(Range.prefix(prefix).contains(key)).isEqualTo(begins);
            }
        }
    }

    @Test
    void bounds_areCopied() {
        byte[] from = bytes(1);
        byte[] to = bytes(2);
        Range range = Range.of(from, to);
        from[0] = 7;
        to[0] = 7;

        assertThat(range).isEqualTo(Range.of(bytes(1), bytes(2)));
    }

    @Test
    void through_anyRangeAndKey_keepsTheKeysUpToAndIncludingIt() {
        for (Range range : ranges()) {
            for (byte[] bound : KEYS) {
                Range through = range.reversed().limit(3).through(bound);

                assertThat(through.isReversed()).isNotEqualTo(range.isReversed());
                assertThat(through.limit()).isEqualTo(3);
                assertThat(KEYS.stream().filter(through::contains))
                        .containsExactlyElementsOf(
                                KEYS.subList(0, KEYS.indexOf(bound) + 1).stream()
                                        .filter(range::contains)
                                        .toList());
            }
        }
    }
}
