package dev.logkv.server.type.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.ModelRun;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares random commands on a stream and its group with sorted maps. */
@Tag("slow")
@Tag("portable")
class StreamModelTest {
    private record Delivery(String consumer, long count) {}

    @RegisterExtension final TestServer server = new TestServer();

    private final Random random = new Random(0);
    private final TreeMap<Integer, String> entries = new TreeMap<>();
    private final TreeMap<Integer, Delivery> pending = new TreeMap<>();
    private ModelRun run;
    private int valueBytesMax;
    private int lastId;
    private int deliveredId;

    /** The length of the values decides how many entries a node has. */
    @ParameterizedTest
    @CsvSource({"1, 5, 0", "2, 3000, 2"})
    void commands_atRandom_matchTheModelAndLeakNothing(long seed, int valueBytes, int longPercent) {
        random.setSeed(Effort.seed(0) + seed);
        valueBytesMax = valueBytes;
        run = new ModelRun(server, random, 4, longPercent);
        run.expect("+OK", "XGROUP", "CREATE", "s", "g", 0, "MKSTREAM");

        run.run(2, this::addCommand);

        // An approximate trim takes its result from the counts of the nodes.
        run.expect(":" + entries.size(), "XTRIM", "s", "MAXLEN", "~", 0, "LIMIT", 0);
        run.expect(":1", "XGROUP", "DESTROY", "s", "g");
        run.flush();
        assertThat(server.elements()).isZero();
    }

    private void addCommand() {
        String consumer = run.member();
        int count = 1 + random.nextInt(8);
        int id = someId();
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4 -> IntStream.range(0, count).forEach(_ -> add());
            case 5, 6 -> remove(entries, "XDEL", "s");
            case 7, 8 -> remove(pending, "XACK", "s", "g");
            case 9 -> trim(id);
            case 10 ->
                    run.expect(
                            show(first(entries.tailMap(id).keySet(), count)),
                            "XRANGE",
                            "s",
                            id,
                            "+",
                            "COUNT",
                            count);
            case 11 ->
                    run.expect(
                            show(first(entries.descendingMap().tailMap(id).keySet(), count)),
                            "XREVRANGE",
                            "s",
                            id,
                            "-",
                            "COUNT",
                            count);
            case 12, 13, 14 -> deliver(consumer, 4 * count);
            case 15 -> redeliver(consumer, id, count);
            case 16 -> claim(consumer, id);
            case 17 -> {
                List<Integer> owned = ownedBy(consumer, 0);
                owned.forEach(pending::remove);
                run.expect(":" + owned.size(), "XGROUP", "DELCONSUMER", "s", "g", consumer);
            }
            case 18 -> {
                deliveredId = Math.min(id, lastId);
                run.expect("+OK", "XGROUP", "SETID", "s", "g", deliveredId);
            }
            default -> {
                run.expect(":" + entries.size(), "XLEN", "s");
                run.expect(
                        pending.keySet().stream().map(this::showPending).toList(),
                        "XPENDING",
                        "s",
                        "g",
                        "-",
                        "+",
                        1 << 30);
            }
        }
    }

    private void add() {
        lastId += 1 + random.nextInt(2);
        entries.put(lastId, "v".repeat(random.nextInt(valueBytesMax)));
        run.expect(lastId + "-0", "XADD", "s", lastId, "f", entries.get(lastId));
    }

    private void remove(Map<Integer, ?> model, Object... command) {
        List<Integer> ids = Stream.generate(this::someId).limit(1 + random.nextInt(6)).toList();
        int before = model.size();
        ids.forEach(model::remove);
        run.expect(":" + (before - model.size()), List.of(command), ids);
    }

    private void trim(int id) {
        int before = entries.size();
        if (random.nextInt(4) == 0) {
            entries.headMap(id).clear();
            run.expect(":" + (before - entries.size()), "XTRIM", "s", "MINID", id);
        } else {
            int length = random.nextInt(400);
            first(entries.keySet(), Math.max(0, before - length)).forEach(entries::remove);
            run.expect(":" + (before - entries.size()), "XTRIM", "s", "MAXLEN", length);
        }
    }

    private void deliver(String consumer, int count) {
        List<Integer> ids = first(entries.tailMap(deliveredId + 1).keySet(), count);
        ids.forEach(id -> pending.put(id, new Delivery(consumer, 1)));
        deliveredId = ids.isEmpty() ? deliveredId : ids.getLast();
        expectRead(ids.isEmpty() ? "*nil" : "[[s, " + show(ids) + "]]", consumer, count, ">");
    }

    private void redeliver(String consumer, int after, int count) {
        List<Integer> ids = first(ownedBy(consumer, after), count);
        ids.stream()
                .filter(entries::containsKey)
                .forEach(
                        id -> pending.put(id, new Delivery(consumer, pending.get(id).count() + 1)));
        expectRead("[[s, " + show(ids) + "]]", consumer, count, after);
    }

    private void claim(String consumer, int id) {
        Delivery old = pending.remove(id);
        if (entries.containsKey(id)) {
            pending.put(id, new Delivery(consumer, old == null ? 2 : old.count() + 1));
        }
        run.expect(
                show(entries.containsKey(id) ? List.of(id) : List.of()),
                "XCLAIM",
                "s",
                "g",
                consumer,
                0,
                id,
                "FORCE");
    }

    private void expectRead(String reply, String consumer, int count, Object id) {
        run.expect(reply, "XREADGROUP", "GROUP", "g", consumer, "COUNT", count, "STREAMS", "s", id);
    }

    private int someId() {
        int first = entries.isEmpty() ? lastId : entries.firstKey();
        return random.nextInt(Math.max(0, first - 3), lastId + 2);
    }

    private List<Integer> ownedBy(String consumer, int after) {
        return pending.tailMap(after + 1).keySet().stream()
                .filter(id -> pending.get(id).consumer().equals(consumer))
                .toList();
    }

    private List<String> show(List<Integer> ids) {
        return ids.stream()
                .map(id ->
                        "["
                                + id
                                + "-0, "
                                + (entries.containsKey(id) ? List.of("f", entries.get(id)) : "*nil")
                                + "]")
                .toList();
    }

    private List<String> showPending(int id) {
        return List.of(id + "-0", pending.get(id).consumer(), ":0", ":" + pending.get(id).count());
    }

    private static List<Integer> first(Collection<Integer> ids, int count) {
        return ids.stream().limit(count).toList();
    }
}
