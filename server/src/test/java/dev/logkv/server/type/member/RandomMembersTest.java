package dev.logkv.server.type.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The distribution of random members. */
@Tag("slow")
class RandomMembersTest {
    private static final int DRAWS_PER_MEMBER = 100;

    @RegisterExtension final TestServer server = new TestServer();

    /**
     * The server seeds its own random source, so the bound is one that a uniform choice exceeds
     * less than once in 10^9 runs. Choosing the successor of a random hash scores about 100.
     */
    @ParameterizedTest
    @CsvSource({
        "SADD, SREM, SRANDMEMBER, -20",
        "SADD, SREM, SRANDMEMBER, 100",
        "ZADD, ZREM, ZRANDMEMBER, 20",
        "HSET, HDEL, HRANDFIELD, -20",
        "HSET, HDEL, HRANDFIELD, -2000"
    })
    @Tag("long")
    void sample_afterDeletions_isUniform(String add, String remove, String sample, int count) {
        int size = 200;
        Transcript.fill(server, add + " k", 1_000, i -> add.equals("SADD") ? "" + i : i + " " + i);
        Transcript.fill(server, remove + " k", 1_000 - size, i -> "" + (size + i));

        int[] draws = new int[size];
        for (int drawn = 0; drawn < size * DRAWS_PER_MEMBER; drawn += Math.abs(count)) {
            server.client()
                    .list(sample, "k", count)
                    .forEach(member -> draws[Integer.parseInt(member)]++);
        }

        double chiSquared =
                IntStream.of(draws)
                        .mapToDouble(n -> Math.pow(n - DRAWS_PER_MEMBER, 2) / DRAWS_PER_MEMBER)
                        .sum();
        assertThat(chiSquared / size).isLessThan(3);
    }
}
