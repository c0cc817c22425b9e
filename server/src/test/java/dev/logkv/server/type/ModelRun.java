package dev.logkv.server.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Drives a model test: sends batches of commands, pipelined or as a transaction, restarts the
 * server now and then, and checks each reply.
 */
public final class ModelRun {
    private record Step(List<Object> command, Consumer<Object> check) {}

    private final TestServer server;
    private final Random random;
    private final int universe;
    private final int longPercent;
    private final List<Step> steps = new ArrayList<>();

    /**
     * Creates a run.
     *
     * @param universe the number of different members
     * @param longPercent the share of members with a long common prefix
     */
    public ModelRun(TestServer server, Random random, int universe, int longPercent) {
        this.server = server;
        this.random = random;
        this.universe = universe;
        this.longPercent = longPercent;
    }

    /**
     * Runs batches of commands, each of which the generator adds with {@link #expect}.
     *
     * @param runs the number of runs that share the test class's {@link Budget}
     */
    public void run(int runs, Runnable generator) {
        Budget budget = Budget.startShare(60, runs);
        for (int batch = 1; budget.allows(batch - 1); batch++) {
            for (int i = random.nextInt(30); i >= 0; i--) {
                generator.run();
            }
            flush();
            if (batch % 25 == 0) {
                server.restart();
            }
        }
    }

    /** Returns a member. The lengths of long ones are around the limits of {@link Names}. */
    public String member() {
        int number = random.nextInt(universe);
        if (number % 100 >= longPercent) {
            return number == universe - 1 ? "" : Integer.toString(number);
        }
        int[] lengths = {
            Names.PREFIX_BYTES - 2, Names.PREFIX_BYTES, Names.SHORTENED_BYTES - 2, 700
        };
        return (number % 7 == 0 ? "\u00ff" : "p").repeat(lengths[number % lengths.length]) + number;
    }

    /** Returns mostly a few members, and sometimes as many as there are. */
    public List<String> members() {
        int count = 1 + random.nextInt(random.nextInt(4) == 0 ? universe : 3);
        return Stream.generate(this::member).limit(count).toList();
    }

    /** Adds a command, whose collections are flattened, and the text of its reply. */
    public void expect(Object reply, Object... command) {
        add(command, actual -> assertThat(actual).hasToString(reply.toString()));
    }

    /** Adds a command that returns an array, and a check of its elements. */
    public void check(Consumer<List<String>> check, Object... command) {
        add(command, reply -> check.accept(texts(reply)));
    }

    public void expectUnordered(Collection<String> elements, Object... command) {
        List<String> sorted = elements.stream().sorted().toList();
        check(actual -> assertThat(actual.stream().sorted().toList()).isEqualTo(sorted), command);
    }

    /** Runs a random-member command with a count, and checks that it returns only members. */
    public void expectSample(Set<String> members, String command, Object key) {
        int count = random.nextInt(2 * universe) / (1 + random.nextInt(20));
        Set<String> all = Set.copyOf(members);
        if (random.nextBoolean()) {
            check(actual -> assertSample(actual, all, count), command, key, count);
        } else {
            check(
                    actual ->
                            assertThat(actual)
                                    .hasSize(all.isEmpty() ? 0 : count)
                                    .allMatch(all::contains),
                    command,
                    key,
                    -count);
        }
    }

    public static void assertSample(List<String> sample, Set<String> all, int count) {
        assertThat(sample)
                .hasSize(Math.min(count, all.size()))
                .doesNotHaveDuplicates()
                .allMatch(all::contains);
    }

    /** Returns the elements of all pages of a scan. */
    public List<String> scan(String command, Object key) {
        flush();
        var elements = new ArrayList<String>();
        Object cursor = "0";
        do {
            server.client().send(command, key, cursor, "COUNT", 1 + random.nextInt(40));
            List<Object> page = elements(server.client().readTree());
            cursor = page.getFirst();
            elements.addAll(texts(page.getLast()));
        } while (!cursor.equals("0"));
        return elements;
    }

    /** Returns the map of alternating keys and values. Fails if a key is repeated. */
    public static Map<String, String> pairs(List<String> flat) {
        return IntStream.range(0, flat.size() / 2)
                .boxed()
                .collect(Collectors.toMap(i -> flat.get(2 * i), i -> flat.get(2 * i + 1)));
    }

    /** Runs the commands that have been added. */
    public void flush() {
        RespClient client = server.client();
        var replies = new ArrayList<Object>();
        if (random.nextBoolean()) {
            client.send("MULTI");
            steps.forEach(step -> client.send(step.command().toArray()));
            assertThat(client.send("EXEC").read()).isEqualTo("+OK");
            steps.forEach(_ -> assertThat(client.read()).isEqualTo("+QUEUED"));
            replies.addAll(elements(client.readTree()));
        } else {
            steps.forEach(step -> client.send(step.command().toArray()));
            steps.forEach(_ -> replies.add(client.readTree()));
        }
        for (int i = 0; i < steps.size(); i++) {
            try {
                steps.get(i).check().accept(replies.get(i));
            } catch (AssertionError e) {
                throw new AssertionError("wrong reply to " + steps.get(i).command(), e);
            }
        }
        steps.clear();
    }

    /**
     * Removes a key's members one by one. Unlike {@code DEL}, this leaves any elements that the
     * collection has lost track of.
     */
    public void drain(String command, Object key, Collection<String> members) {
        expect(":" + members.size(), command, key, members, "absent");
        expect(":0", "EXISTS", key);
        flush();
    }

    private void add(Object[] command, Consumer<Object> check) {
        var flat = new ArrayList<Object>();
        for (Object argument : command) {
            flat.addAll(argument instanceof Collection<?> many ? many : List.of(argument));
        }
        steps.add(new Step(flat, check));
    }

    private static List<String> texts(Object reply) {
        return elements(reply).stream().map(Object::toString).toList();
    }

    private static List<Object> elements(Object reply) {
        assertThat(reply).isInstanceOf(RespClient.Aggregate.class);
        return ((RespClient.Aggregate) reply).elements();
    }
}
