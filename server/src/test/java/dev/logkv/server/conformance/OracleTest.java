package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.RespClient.Aggregate;
import java.util.List;
import org.junit.jupiter.api.Test;

class OracleTest {

    @Test
    void agree_scanWithMembersThatAreEqualNumbers_keepsThemApart() {
        Request scan = Request.of("ZSCAN", "key", "0");
        Object redis = array("1", "0.10000000000000001", "01", "0.10000000000000001");

        assertThat(Oracle.agree(scan, redis, array("01", "0.1", "1", "0.1"), "")).isTrue();
        assertThat(Oracle.agree(scan, redis, array("1", "0.1"), "")).isFalse();
    }

    private static Aggregate array(Object... elements) {
        return new Aggregate('*', List.of(elements));
    }
}
