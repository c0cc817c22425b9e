package dev.logkv.server.type.zset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a range is removed from a sorted set in the way that fits the limit for writes. */
class SortedSetTrimTest {
    @RegisterExtension
    final TestServer server = new TestServer(options -> options.memoryBytes(4 << 20));

    @Test
    void zremrange_restIsTooLargeToCopy_deletesTheRange() {
        add(0, 100, 0);
        add(100, 130, 20_000);
        server.expect("ZREMRANGEBYRANK k 0 99", ":100");
        server.expect("ZCARD k", ":30");
        server.expect("ZRANGE k 0 0", "[" + member(100, 20_000) + "]");
        assertThat(server.elements()).isEqualTo(30 * 3);
    }

    @Test
    void zremrange_rangeIsTooLargeToDelete_copiesTheRest() {
        add(0, 1_000, 600);
        server.expect("ZREMRANGEBYRANK k 5 994", ":990");
        server.expect("ZRANGE k 4 5", "[" + member(4, 600) + ", " + member(995, 600) + "]");
        assertThat(server.elements()).isEqualTo(10 * 3);
    }

    private void add(int from, int to, int paddingBytes) {
        for (int i = from; i < to; i++) {
            server.expect("ZADD k " + i + " " + member(i, paddingBytes), ":1");
        }
    }

    private static String member(int number, int paddingBytes) {
        return number + "x".repeat(paddingBytes);
    }
}
