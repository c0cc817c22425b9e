package dev.logkv.server.type.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    /**
     * The remaining members are one run of neighbors in the order of a scan, or two runs at its
     * ends.
     */
    @ParameterizedTest
    @CsvSource({"HSET, HDEL, H, 0", "HSET, HDEL, H, 70", "ZADD, ZREM, Z, 70", "SADD, SREM, S, 70"})
    void sample_afterACleanupByScan_reachesEveryMember(
            String add, String remove, String type, int keptFirst) {
        int size = 20_000;
        Transcript.fill(server, add + " k", size, i -> type.equals("S") ? "m" + i : i + " " + i);
        List<String> scanned =
                type.equals("Z")
                        ? server.client().list("ZRANDMEMBER", "k", size)
                        : server.client().list(type.equals("H") ? "HKEYS" : "SMEMBERS", "k");
        Transcript.fill(server, remove + " k", size - 140, i -> scanned.get(keptFirst + i));
        Set<String> left = new HashSet<>(scanned.subList(0, keptFirst));
        left.addAll(scanned.subList(size - 140 + keptFirst, size));
        String sample = type + (type.equals("H") ? "RANDFIELD" : "RANDMEMBER");

        Set<String> drawn = new HashSet<>();
        for (int i = 0; i < 20_000 && drawn.size() < left.size(); i++) {
            drawn.addAll(server.client().list(sample, "k", i % 2 == 0 ? -5 : 5));
        }

        assertThat(drawn).isEqualTo(left);
        assertThat(server.client().list(sample, "k", 17)).hasSize(17).doesNotHaveDuplicates();
        assertThat(server.client().list(sample, "k", -500)).hasSize(500);
        assertThat(server.run(sample + " k")).isIn(left);
    }

    @Test
    void randomKey_afterACleanupByScan_reachesEveryKey() {
        server.run(
                "MSET "
                        + IntStream.range(0, 5_000)
                                .mapToObj(i -> "{tag}" + i + " v")
                                .collect(Collectors.joining(" ")));
        List<String> keys = server.client().list("KEYS", "*");
        Transcript.fill(server, "DEL", 4_940, keys::get);

        Set<String> drawn = new HashSet<>();
        for (int i = 0; i < 20_000 && drawn.size() < 60; i++) {
            drawn.add(server.run("RANDOMKEY"));
        }

        assertThat(drawn).hasSameElementsAs(keys.subList(4_940, 5_000));
    }
}
