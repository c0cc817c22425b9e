package dev.logkv.server.type;

import dev.logkv.build.Costs;
import dev.logkv.server.type.CountedRounds.Work;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the entries that requests read in states that only a long history produces. */
@Tag("slow")
class UnevenDataCostTest {
    private static final int REQUESTS = 2_000;
    private static final int PLAYERS = 2_000;

    @Test
    void sample_afterACleanupByScan_costsAsRecorded() {
        var costs =
                new Costs(
                        "server: samples of 2,000 neighbors in the order of a scan",
                        "read by 100 requests");
        for (int size : List.of(2_000, 20_000)) {
            try (var rounds = new CountedRounds()) {
                rounds.run(size, 500, i -> "HSET h f" + i + " 1");
                List<String> fields = rounds.list("HKEYS h");
                rounds.run(size - 2_000, 500, i -> "HDEL h " + fields.get(i));
                costs.add(
                        "HRANDFIELD key, after " + (size - 2_000) + " deletions",
                        read(rounds, _ -> "HRANDFIELD h"));
            }
        }
        costs.check();
    }

    /** The budget has room for the finest trees of ten sets. */
    @Test
    void rank_withMoreTreesThanFitTheirBudget_costsAsRecorded() {
        var costs =
                new Costs("server: ranks in many sets of 2,000 members", "read by 100 requests");
        var random = new SplittableRandom(1);
        try (var rounds = new CountedRounds(64 << 10)) {
            rounds.run(
                    40 * PLAYERS, 500, i -> "ZADD z" + i / PLAYERS + " " + i + " m" + i % PLAYERS);
            for (int sets : List.of(5, 20, 40)) {
                IntFunction<String> rank =
                        _ -> "ZRANK z" + random.nextInt(sets) + " m" + random.nextInt(PLAYERS);
                rounds.run(REQUESTS, 20, rank);
                costs.add("ZRANK key member, " + sets + " sets", read(rounds, rank));
            }
        }
        costs.check();
    }

    private static long read(CountedRounds rounds, IntFunction<String> requests) {
        Work work = rounds.run(REQUESTS, 20, requests);
        return Math.round(100 * (work.reads() + work.steps()));
    }
}
