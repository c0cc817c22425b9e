package dev.logkv.server.type.zset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests ranks, counts and offsets in sets that are large enough for a rank tree. */
@Tag("slow")
class RankTest {
    @RegisterExtension final TestServer server = new TestServer();

    private final List<Scored> model = new ArrayList<>();
    private final Random random = new Random(1);
    private int serial;

    /** With one score, the lexicographic commands are defined. */
    @ParameterizedTest
    @CsvSource({"3000, 1", "3000, 20", "40000, 1000000"})
    @Tag("long")
    void queries_betweenRandomChanges_agreeWithASortedList(int size, int scores) {
        add(size, scores);
        for (int step = 0; step < 80; step++) {
            query(scores == 1);
            change(scores);
        }
        server.restart();
        query(scores == 1);

        server.expect("COPY z copy", ":1");
        server.expect("RENAME copy z", "+OK");
        while (!model.isEmpty()) {
            query(scores == 1);
            remove(model.size() / 3, Math.ceilDiv(model.size(), 2));
        }
        assertThat(server.elements()).isZero();
    }

    /** The scores converge, so that leaves with key lists run empty, overflow and get long keys. */
    @Test
    void rank_afterEachChangeOfAScore_agreesWithASortedList() {
        add(1500, 1000);
        for (int step = 0; step < 2000; step++) {
            Scored old = model.remove(random.nextInt(model.size()));
            var moved =
                    new Scored(
                            old.member(),
                            step % 3 == 0 ? old.score() + 1 : 500 + random.nextInt(50));
            int rank = ~Collections.binarySearch(model, moved, Scored.ORDER);
            model.add(rank, moved);
            server.expect("ZADD z " + moved.score() + " " + name(rank), ":0");
            server.expect("ZRANK z " + name(rank), ":" + rank);
            if (step % 50 == 0) {
                query(false);
            }
        }
        while (!model.isEmpty()) {
            remove(0, 50);
        }
        assertThat(server.elements()).isZero();
    }

    @Test
    void queue_usedAtItsEnds_getsNoTree() {
        add(3000, 1_000_000);

        server.run("ZRANGE z 60 200");
        server.run("ZRANGE z -60 -10");
        server.run("ZCOUNT z 500000 510000");

        assertThat(server.run("INFO memory")).contains("mem_rank_trees:0\r");
    }

    @Test
    void rank_storesNothing() {
        add(6000, 1_000_000);
        long sequence = server.store().stats().sequence();

        server.expect("ZRANK z " + name(2900), ":2900");

        assertThat(server.store().stats().sequence()).isEqualTo(sequence);
    }

    @Test
    void zrank_withScore_repliesWithBoth() {
        server.run("ZADD z 1.5 a 2 b");

        server.expect("ZREVRANK z a withscore", "[:1, 1.5]");
        server.expect("ZRANK z a WITHSCORES", "-ERR syntax error");
    }

    private void query(boolean isLex) {
        int low = random.nextInt(model.size());
        int high = random.nextInt(low, model.size());
        double min = model.get(low).score();
        double max = model.get(high).score();
        List<Scored> between =
                model.stream().filter(each -> each.score() > min && each.score() <= max).toList();
        int offset = random.nextInt(high - low + 2);
        server.expect("ZCOUNT z (" + min + " " + max, ":" + between.size());
        expectPage("ZRANGEBYSCORE z (" + min + " " + max, between, offset);
        expectPage("ZREVRANGEBYSCORE z " + max + " (" + min, between.reversed(), offset);
        server.expect("ZRANK z " + name(low), ":" + low);
        server.expect("ZRANGE z " + high + " " + (high + 2), page(model, high));
        server.expect("ZREVRANGE z " + low + " " + (low + 2), page(model.reversed(), low));
        if (isLex) {
            server.expect("ZLEXCOUNT z (" + name(low) + " [" + name(high), ":" + (high - low));
            expectPage(
                    "ZRANGEBYLEX z [" + name(low) + " (" + name(high),
                    model.subList(low, high),
                    offset);
            expectPage(
                    "ZREVRANGEBYLEX z (" + name(high) + " -",
                    model.subList(0, high).reversed(),
                    offset);
        }
    }

    private void change(int scores) {
        int index = random.nextInt(model.size() - 100);
        switch (random.nextInt(4)) {
            case 0 -> add(random.nextInt(1, 120), random.nextInt(scores) + 1);
            case 1 -> remove(random.nextBoolean() ? 0 : index, random.nextInt(1, 100));
            case 2 -> server.expect("ZREM z " + Text.of(model.remove(index).member()), ":1");
            default -> {
                for (int i = index; i < index + 20; i++) {
                    double score =
                            (model.get(i).score() + random.nextInt(1 << random.nextInt(20)))
                                    % scores;
                    server.expect("ZADD z " + score + " " + name(i), ":0");
                    model.set(i, new Scored(model.get(i).member(), score));
                }
                model.sort(Scored.ORDER);
            }
        }
    }

    /** Some members are long enough to tie, and some of those are shortened. */
    private void add(int count, int scores) {
        var command = new StringBuilder("ZADD z");
        for (int i = 0; i < count; i++) {
            int padding = random.nextInt(scores == 1 ? 8 : 100) == 0 ? random.nextInt(470, 530) : 0;
            String member = random.nextInt(5) + "x".repeat(padding) + serial++;
            model.add(new Scored(Text.bytes(member), random.nextInt(scores)));
            command.append(' ').append(model.getLast().score()).append(' ').append(member);
        }
        server.expect(command.toString(), ":" + count);
        model.sort(Scored.ORDER);
    }

    private void remove(int from, int count) {
        server.expect("ZREMRANGEBYRANK z " + from + " " + (from + count - 1), ":" + count);
        model.subList(from, from + count).clear();
    }

    private void expectPage(String command, List<Scored> range, int offset) {
        server.expect(command + " LIMIT " + offset + " 3", page(range, offset));
    }

    private static String page(List<Scored> range, int offset) {
        return range.stream()
                .skip(offset)
                .limit(3)
                .map(each -> Text.of(each.member()))
                .toList()
                .toString();
    }

    private String name(int rank) {
        return Text.of(model.get(rank).member());
    }
}
