package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the set of keys with which an import detects duplicates. */
class SeenKeysTest {

    @Test
    void add_isFalseForNewKeysOnly() {
        var seen = new SeenKeys();

        assertThat(IntStream.range(0, 5000).filter(i -> seen.add(key(i)))).isEmpty();
        assertThat(IntStream.range(0, 5000).filter(i -> !seen.add(key(i)))).isEmpty();
        assertThat(seen.add(new byte[0])).isFalse();
        assertThat(seen.add(new byte[1])).isFalse();
    }

    @Test
    void add_ofKeysInOrder_isTheSame_alsoWhenTheOrderEnds() {
        var seen = new SeenKeys();

        assertThat(IntStream.range(10_000, 15_000).filter(i -> seen.add(key(i)))).isEmpty();
        assertThat(seen.add(key(14_999))).isTrue();
        assertThat(seen.add(key(12_345))).isTrue();
        assertThat(seen.add(key(9_999))).isFalse();
        assertThat(IntStream.range(9_999, 15_000).filter(i -> !seen.add(key(i)))).isEmpty();
    }

    @Test
    void add_withoutRoom_takesEveryKeyForAnOldOne() {
        var seen = new SeenKeys(1 << 10);
        IntStream.range(0, 512).forEach(i -> seen.add(key(i)));

        assertThat(seen.add(key(1000))).isTrue();
    }

    private static byte[] key(int i) {
        return ("a key of some length/" + i).getBytes(StandardCharsets.UTF_8);
    }
}
