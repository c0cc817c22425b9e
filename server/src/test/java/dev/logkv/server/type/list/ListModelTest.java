package dev.logkv.server.type.list;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares random list commands with a model, across the limits of chunks and nodes. */
@Tag("slow")
@Tag("portable")
class ListModelTest {

    @RegisterExtension final TestServer server = new TestServer();

    private final List<List<String>> lists = List.of(new ArrayList<>(), new ArrayList<>());
    private final List<Object[]> commands = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    private final Random random = new Random(0);
    private int padding;
    private int burst;

    @ParameterizedTest
    @CsvSource({"1, 0, 400", "2, 40, 4", "3, 40, 200", "4, 300, 3", "5, 300, 500"})
    void commands_atRandom_matchTheModelAndLeakNothing(long seed, int padding, int burst) {
        this.padding = padding;
        this.burst = burst;
        random.setSeed(Effort.seed(0) + seed);
        Budget budget = Budget.startShare(80, 5);
        for (int batch = 0; budget.allows(batch); batch++) {
            for (int i = random.nextInt(30); i >= 0; i--) {
                addCommand(random.nextInt(2));
            }
            runBatch(random.nextBoolean());
            if (batch % 40 == 39) {
                server.restart();
                expect(lists.get(0), "LRANGE", 0, 0, -1);
                expect(lists.get(1), "LRANGE", 1, 0, -1);
            }
        }
        // Only entries that the lists still link to are removed by the pops.
        for (int key = 0; key < 2; key++) {
            expect(":" + (lists.get(key).size() + 1), "RPUSH", key, "last");
            expect(lists.get(key), "LPOP", key, lists.get(key).size());
        }
        runBatch(false);
        assertThat(server.elements()).isZero();
    }

    private void addCommand(int key) {
        List<String> list = lists.get(key);
        boolean left = random.nextBoolean();
        switch (list.isEmpty() ? 0 : random.nextInt(13)) {
            case 0, 1 -> push(key, left, random.nextBoolean() ? 1 : 1 + random.nextInt(burst));
            case 2 -> pop(key, left, random.nextBoolean() ? 1 : random.nextInt(burst));
            case 3, 4 -> insert(key, left);
            case 5 -> remove(key, left, random.nextInt(4));
            case 6 -> trim(key);
            case 7, 8 -> move(key, left, random.nextInt(2), random.nextBoolean());
            case 9 -> position(key, left);
            case 10 -> {
                int index = random.nextInt(list.size());
                list.set(index, element());
                expect("+OK", "LSET", key, left ? index : index - list.size(), list.get(index));
            }
            case 11 -> {
                int index = random.nextInt(list.size());
                expect(list.get(index), "LINDEX", key, left ? index : index - list.size());
            }
            default -> {
                int from = random.nextInt(list.size());
                int to = from + random.nextInt(200);
                expect(list.subList(from, Math.min(to + 1, list.size())), "LRANGE", key, from, to);
            }
        }
    }

    private void push(int key, boolean left, int count) {
        var command = new ArrayList<Object>(List.of(left ? "LPUSH" : "RPUSH", key));
        for (int i = 0; i < count; i++) {
            String element = element();
            command.add(element);
            from(key, left).addFirst(element);
        }
        expect(":" + lists.get(key).size(), command.toArray());
    }

    private void pop(int key, boolean left, int count) {
        var popped = new ArrayList<String>();
        while (popped.size() < count && !lists.get(key).isEmpty()) {
            popped.add(from(key, left).removeFirst());
        }
        expect(popped, left ? "LPOP" : "RPOP", key, count);
    }

    private void insert(int key, boolean before) {
        List<String> list = lists.get(key);
        String pivot = existing(key);
        for (int i = random.nextInt(10) == 0 ? 40 : 1; i > 0; i--) {
            String element = element();
            list.add(list.indexOf(pivot) + (before ? 0 : 1), element);
            expect(":" + list.size(), "LINSERT", key, before ? "BEFORE" : "AFTER", pivot, element);
        }
    }

    private void remove(int key, boolean left, int count) {
        String element = existing(key);
        List<String> list = from(key, left || count == 0);
        int removed = 0;
        while ((count == 0 || removed < count) && list.remove(element)) {
            removed++;
        }
        expect(":" + removed, "LREM", key, left ? count : -count, element);
    }

    private void trim(int key) {
        List<String> list = lists.get(key);
        int reach = random.nextInt(25) == 0 ? list.size() : 3;
        int from = random.nextInt(reach);
        int fromEnd = random.nextInt(reach);
        list.subList(Math.max(0, list.size() - fromEnd), list.size()).clear();
        list.subList(0, Math.min(from, list.size())).clear();
        expect("+OK", "LTRIM", key, from, -1 - fromEnd);
    }

    private void move(int source, boolean fromLeft, int target, boolean toLeft) {
        String element = from(source, fromLeft).removeFirst();
        from(target, toLeft).addFirst(element);
        String from = fromLeft ? "LEFT" : "RIGHT";
        expect(element, "LMOVE", source, target, from, toLeft ? "LEFT" : "RIGHT");
    }

    private void position(int key, boolean left) {
        List<String> list = from(key, left);
        String element = existing(key);
        int skipped = random.nextInt(2);
        int count = 1 + random.nextInt(5);
        int depth = 1 + random.nextInt(2 * list.size());
        var indexes = new ArrayList<String>();
        for (int i = 0; i < Math.min(depth, list.size()); i++) {
            if (list.get(i).equals(element)) {
                indexes.add(":" + (left ? i : list.size() - 1 - i));
            }
        }
        int rank = left ? skipped + 1 : -skipped - 1;
        List<String> expected = indexes.stream().skip(skipped).limit(count).toList();
        expect(expected, "LPOS", key, element, "RANK", rank, "COUNT", count, "MAXLEN", depth);
    }

    /** Returns a view of a list that starts at one of its ends. */
    private List<String> from(int key, boolean left) {
        return left ? lists.get(key) : lists.get(key).reversed();
    }

    private String existing(int key) {
        return lists.get(key).get(random.nextInt(lists.get(key).size()));
    }

    private String element() {
        return switch (random.nextInt(40)) {
            case 0 -> "";
            case 1 -> "L".repeat(508 + random.nextInt(6));
            case 2, 3, 4 -> "frequent";
            default -> {
                int number = random.nextInt(1_000);
                yield number + ".".repeat(number % 3 * padding);
            }
        };
    }

    private void expect(Object reply, Object... command) {
        commands.add(command);
        replies.add(reply.toString());
    }

    private void runBatch(boolean atomically) {
        RespClient client = server.client();
        if (atomically) {
            server.expect("MULTI", "+OK");
            commands.forEach(client::send);
            commands.forEach(_ -> assertThat(client.read()).isEqualTo("+QUEUED"));
            assertThat(client.list("EXEC")).isEqualTo(replies);
        } else {
            commands.forEach(client::send);
            for (int i = 0; i < replies.size(); i++) {
                assertThat(client.read()).as("%s", commands.get(i)[0]).isEqualTo(replies.get(i));
            }
        }
        commands.clear();
        replies.clear();
    }
}
