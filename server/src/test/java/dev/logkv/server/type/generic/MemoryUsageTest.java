package dev.logkv.server.type.generic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the estimate for collections whose first elements are untypical. */
@Tag("slow")
@Tag("portable")
class MemoryUsageTest {
    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @CsvSource({
        "RPUSH k @, 8, 1, 500, 1000",
        "RPUSH k @, 200, 1, 300, 1000",
        "RPUSH k @, 3, 50000, 500, 1",
        "XADD k #-1 f @, 8, 1, 500, 1000",
        "XADD k 1-# f @, 200, 1, 300, 1000",
        "XADD k * f @, 3, 50000, 500, 1",
        "HSET k # @, 8, 1, 100, 60",
        "HSET k # @, 3, 50000, 100, 1",
        "HSET k # @, 200, 1, 300, 1000",
        "SADD k @, 8, 1, 8, 200",
        "SADD k @, 200, 1, 300, 1000",
        "ZADD k # @, 8, 1, 8, 200",
        "ZADD k # @, 200, 1, 300, 1000"
    })
    void estimate_isWithinAFactorOfTwo(
            String command, int firstCount, int firstBytes, int otherCount, int otherBytes) {
        int count = firstCount + otherCount;
        for (int i = 1; i <= count; i++) {
            String element = i + "x".repeat(i <= firstCount ? firstBytes : otherBytes);
            server.client()
                    .send((Object[]) command.replace("#", "" + i).replace("@", element).split(" "));
        }
        IntStream.range(0, count).forEach(_ -> server.client().read());

        long exact = usage("SAMPLES 0");

        assertThat(exact)
                .isGreaterThan((long) firstCount * firstBytes + (long) otherCount * otherBytes);
        assertThat(usage("SAMPLES " + count)).isEqualTo(exact);
        assertThat(usage("")).isBetween(exact / 2, exact * 2);
    }

    private long usage(String options) {
        return Long.parseLong(server.run(("MEMORY USAGE k " + options).strip()).substring(1));
    }
}
