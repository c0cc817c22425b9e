package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.resp.Text;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the hashes that are on disk against other implementations. */
class HashesTest {

    /** The values are those of CPython's {@code hash} with {@code PYTHONHASHSEED=0}. */
    @Test
    void sipHash_withAZeroKey_equalsTheReference() {
        var hash = new SipHash(0, 0);

        assertThat(hash.hash(Text.bytes("a"))).isEqualTo(4644417185603328019L);
        assertThat(hash.hash(Text.bytes("12345678"))).isEqualTo(3785724242978802311L);
        assertThat(hash.hash(Text.bytes("the quick brown fox\u00ff")))
                .isEqualTo(1981275734541988366L);
    }

    @Test
    void slots_ofNamesAndTags_equalThoseOfRedisCluster() {
        assertThat(
                        Stream.of("123456789", "foo", "bar", "", "a{foo}{bar}", "{bar}}")
                                .map(name -> Slots.of(Text.bytes(name))))
                .containsExactly(0x31c3, 12_182, 5061, 0, 12_182, 5061);
        assertThat(Slots.of(Text.bytes("{}{foo}"))).isNotEqualTo(12_182);
        assertThat(Slots.of(Text.bytes("{foo"))).isNotEqualTo(12_182);
    }
}
