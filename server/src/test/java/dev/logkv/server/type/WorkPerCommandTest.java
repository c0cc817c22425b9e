package dev.logkv.server.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.type.CountedRounds.Work;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Bounds what common commands on large collections ask of the store: alone in their round, and
 * among many on the same key. The counts are deterministic. Each round also reads the databases'
 * partitions once.
 */
@Tag("slow")
class WorkPerCommandTest {
    private static final int ROUND = 400;
    private static final int SIZE = 10_000;
    private static final String VALUE = "v".repeat(100);

    @AutoClose private final CountedRounds rounds = new CountedRounds();

    @Test
    void hash_setAndGet_touchOnlyTheKeyAndTheField() {
        IntFunction<String> set = i -> "HSET h " + member(i) + " " + VALUE;
        fill(1_000, set);

        expect(
                i -> set.apply(1_000 + i),
                new Work(3, 0, 0, 2, 150),
                new Work(1.01, 0, 0, 1.01, 131));
        expect(i -> "HGET h " + member(i), new Work(3, 0, 0, 0, 0), new Work(2.01, 0, 0, 0, 0));
    }

    @Test
    void list_pushAndPop_touchTheTreeOncePerChunk() {
        IntFunction<String> push = _ -> "RPUSH l " + VALUE;
        fill(SIZE, push);

        expect(push, new Work(2.6, 0, 0, 1.82, 506), new Work(0.02, 0, 0, 0.23, 108));
        expect(
                i -> "LINDEX l " + scattered(i),
                new Work(6, 0, 0, 0, 0),
                new Work(2.34, 0, 0, 0, 0));
        expect(_ -> "LPOP l", new Work(2.8, 0, 0, 1.8, 780), new Work(0.23, 0, 0, 0.23, 5));
    }

    @Test
    void set_addAndPop_needNoScan() {
        fill(SIZE, i -> "SADD s " + member(i));

        expect(
                i -> "SADD s " + member(SIZE + i),
                new Work(3, 0, 0, 3, 82),
                new Work(1.01, 0, 0, 2.01, 63));
        expect(_ -> "SPOP s", new Work(4, 0, 0, 5, 128), new Work(1.97, 0, 0, 3.93, 106));
    }

    @Test
    void sortedSet_popsOfARound_shareASeekAndATombstone() {
        IntFunction<String> add = i -> "ZADD z " + scattered(i) + " " + member(i);
        fill(SIZE, add);

        expect(i -> add.apply(SIZE + i), new Work(3, 0, 0, 3, 88), new Work(1.01, 0, 0, 2.01, 69));
        expect(_ -> "ZPOPMIN z", new Work(2, 1, 1, 3, 80), new Work(0.01, 0.003, 1, 1.01, 31));
    }

    @Test
    void sortedSet_ranks_addNoReadsAndNoWrites() {
        IntFunction<String> rank = i -> "ZREVRANK z " + member(scattered(i));
        fill(SIZE, i -> "ZADD z " + i + " " + member(i));
        fill(1, _ -> "ZRANK z " + member(SIZE / 2));
        fill(SIZE, rank);

        expect(rank, new Work(2, 0, 0, 0, 0), new Work(2, 0, 0, 0, 0));
        expect(
                i -> "ZINCRBY z " + scattered(i) / 2 + " " + member(3 * i),
                new Work(2, 0, 0, 4, 120),
                new Work(1.01, 0, 0, 3.01, 100));
    }

    @Test
    void stream_trimsOfARound_shareSeeksAndATombstone() {
        IntFunction<String> add = _ -> "XADD x MAXLEN ~ 2000 * f " + VALUE;
        fill(3_000, add);

        expect(add, new Work(2, 0.05, 1.03, 3.03, 281), new Work(0.03, 0.013, 0.23, 1.06, 131));
        expect(
                _ -> "XADD x MAXLEN 2000 * f " + VALUE,
                new Work(2, 1.03, 2.07, 3.1, 283),
                new Work(0.01, 0.06, 1.06, 2.06, 156));
    }

    private void fill(int count, IntFunction<String> commands) {
        rounds.run(count, ROUND, commands);
    }

    /** Runs some of the commands alone, and then others in full rounds. */
    private void expect(IntFunction<String> commands, Work aloneMax, Work togetherMax) {
        Work alone = rounds.run(ROUND, 1, commands);
        Work together = rounds.run(2 * ROUND, ROUND, i -> commands.apply(ROUND + i));
        assertWithin(alone, aloneMax, commands.apply(0) + ", alone");
        assertWithin(together, togetherMax, commands.apply(0) + ", in a round");
    }

    private static void assertWithin(Work work, Work max, String subject) {
        assertThat(work)
                .as("%s: at most %s", subject, max)
                .matches(_ ->
                        work.reads() <= max.reads()
                                && work.seeks() <= max.seeks()
                                && work.steps() <= max.steps()
                                && work.writes() <= max.writes()
                                && work.bytes() <= max.bytes());
    }

    /** Permutes the numbers below {@link #SIZE}. */
    private static int scattered(int index) {
        return index * 7919 % SIZE;
    }

    private static String member(int index) {
        return "m" + (1_000_000_000_000L + index);
    }
}
