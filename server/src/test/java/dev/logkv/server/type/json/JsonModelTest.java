package dev.logkv.server.type.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.ModelRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares random commands on a document with a tree, through restarts. */
@Tag("slow")
@Tag("portable")
class JsonModelTest {
    private static final int BYTES_MAX = 8 * Elements.PAGE_BYTES;

    @RegisterExtension final TestServer server = new TestServer(options -> options.jsonType(true));

    private final Random random = new Random(Effort.seed(1));
    private final Node root = new Node("null");
    private ModelRun run;
    private RandomJson json;
    private String path;
    private List<Node> matches;
    private int crossings;

    @ParameterizedTest
    @ValueSource(ints = {8, 1_500, 9_000})
    void randomCommands_onBothSidesOfAPage_agreeWithTheTree(int stringBytes) {
        run = new ModelRun(server, random, 1, 0);
        json = new RandomJson(random, stringBytes);
        replaceRoot();
        run.run(3, this::step);

        int length = root.toString().length();
        assertThat(server.elements())
                .isEqualTo(isPaged() ? Math.ceilDiv(length, Elements.PAGE_BYTES) : 0);
        assertThat(crossings > 0 || stringBytes < 100)
                .as("an edit has crossed the size of a page")
                .isTrue();
    }

    private void step() {
        if (random.nextInt(20) == 0
                || root.toString().length() > BYTES_MAX
                || root.children.isEmpty()) {
            replaceRoot();
        }
        RandomJson.Steps steps = json.path();
        path = "$" + steps.text();
        matches = steps.select().apply(root).toList();
        boolean wasPaged = isPaged();
        run.expect(
                matches.stream().map(Node::toString).collect(Collectors.joining(",", "[", "]")),
                "JSON.GET",
                "k",
                path);
        switch (random.nextInt(14)) {
            case 0 -> set();
            case 1 -> merge();
            case 2 -> addMember();
            case 3 -> delete();
            case 4 -> clear();
            case 5 -> increment();
            case 6 -> appendToStrings();
            case 7 -> toggle();
            case 8, 9, 10 -> insert();
            case 11 -> pop();
            case 12 -> trim();
            default ->
                    each(
                            "JSON.STRLEN",
                            List.of(),
                            Node::isString,
                            node -> ":" + length(node),
                            _ -> {});
        }
        crossings += wasPaged == isPaged() ? 0 : 1;
        run.expect(root.toString(), "JSON.GET", "k");
        run.expect(
                List.of(root.isArray() ? ":" + root.children.size() : "nil"),
                "JSON.ARRLEN",
                "k",
                "$");
        run.expect(
                List.of(root.isObject() ? ":" + root.children.size() : "nil"),
                "JSON.OBJLEN",
                "k",
                "$");
    }

    private boolean isPaged() {
        return root.toString().length() > Elements.PAGE_BYTES;
    }

    private void replaceRoot() {
        root.become(json.value(3));
        run.expect("+OK", "JSON.SET", "k", "$", root.toString());
    }

    private void set() {
        Node value = json.value(2);
        if (!matches.isEmpty()) {
            run.expect("+OK", "JSON.SET", "k", path, value.toString());
            outermost().forEach(node -> node.become(value));
        }
    }

    /** Merges into the innermost matches first. */
    private void merge() {
        Node patch = json.value(2);
        List<Node> targets = root.descend().filter(matches::contains).toList().reversed();
        List<Node> reached = targets.stream().flatMap(node -> reachedBy(patch, node)).toList();
        if (!targets.isEmpty() && reached.stream().distinct().count() == reached.size()) {
            run.expect("+OK", "JSON.MERGE", "k", path, patch.toString());
            targets.forEach(node -> node.merge(patch));
        }
    }

    /** Returns the nodes into which a patch merges an object. */
    private static Stream<Node> reachedBy(Node patch, Node node) {
        Stream<Node> below =
                patch.children.stream()
                        .flatMap(change ->
                                node.member(change.name)
                                        .flatMap(child -> reachedBy(change, child)));
        return patch.isObject() ? Stream.concat(Stream.of(node), below) : Stream.empty();
    }

    private void addMember() {
        Node member = json.value(2).copyAs(json.name());
        boolean adds = root.isObject() && root.member(member.name).findAny().isEmpty();
        run.expect(
                adds ? "+OK" : "nil",
                "JSON.SET",
                "k",
                "$[" + member.name + "]",
                member.toString(),
                "NX");
        if (adds) {
            root.children.add(member);
        }
    }

    private void delete() {
        List<Node> removed = outermost();
        run.expect(":" + removed.size(), "JSON.DEL", "k", path);
        root.descend().toList().forEach(node -> node.children.removeAll(removed));
        if (removed.contains(root) || (!removed.isEmpty() && root.children.isEmpty())) {
            run.expect(":0", "EXISTS", "k");
            replaceRoot();
        }
    }

    private void clear() {
        List<Node> changed =
                outermost().stream()
                        .filter(node ->
                                node.isNumber() ? !node.text.equals("0") : !node.children.isEmpty())
                        .toList();
        run.expect(":" + changed.size(), "JSON.CLEAR", "k", path);
        changed.forEach(node -> node.become(new Node(node.isNumber() ? "0" : node.text)));
    }

    private void increment() {
        int amount = json.index();
        Function<Node, String> sum = node -> Long.toString(Long.parseLong(node.text) + amount);
        run.expect(
                matches.stream()
                        .map(node -> node.isNumber() ? sum.apply(node) : "null")
                        .collect(Collectors.joining(",", "[", "]")),
                "JSON.NUMINCRBY",
                "k",
                path,
                amount);
        matches.stream()
                .distinct()
                .filter(Node::isNumber)
                .forEach(node -> node.text = sum.apply(node));
    }

    private void appendToStrings() {
        Node tail = json.string();
        each(
                "JSON.STRAPPEND",
                List.of(tail.text),
                Node::isString,
                node -> ":" + (length(node) + length(tail)),
                node ->
                        node.text =
                                node.text.substring(0, node.text.length() - 1)
                                        + tail.text.substring(1));
    }

    private void toggle() {
        each(
                "JSON.TOGGLE",
                List.of(),
                node -> node.text.matches("true|false"),
                node -> node.text.equals("true") ? ":0" : ":1",
                node -> node.text = Boolean.toString(node.text.equals("false")));
    }

    private void insert() {
        List<Node> values =
                Stream.generate(() -> json.value(1)).limit(random.nextInt(1, 3)).toList();
        var arguments = new ArrayList<Object>(values.stream().map(Node::toString).toList());
        int index = json.index() / 2;
        boolean appends = random.nextBoolean();
        if (!appends) {
            arguments.addFirst(index);
            if (matches.stream()
                    .anyMatch(node -> node.isArray() && Math.abs(index) > node.children.size())) {
                run.expect("-ERR index out of bounds", "JSON.ARRINSERT", "k", path, arguments);
                return;
            }
        }
        each(
                appends ? "JSON.ARRAPPEND" : "JSON.ARRINSERT",
                arguments,
                Node::isArray,
                node -> ":" + (node.children.size() + values.size()),
                node ->
                        node.children.addAll(
                                appends
                                        ? node.children.size()
                                        : index < 0 ? node.children.size() + index : index,
                                values.stream().map(value -> value.copyAs("")).toList()));
    }

    private void pop() {
        int index = json.index();
        each(
                "JSON.ARRPOP",
                List.of(index),
                node -> node.isArray() && !node.children.isEmpty(),
                node -> node.children.get(clamp(index, node)).toString(),
                node -> node.children.remove(clamp(index, node)));
    }

    private void trim() {
        int from = json.index();
        int to = json.index();
        Function<Node, List<Node>> kept =
                node ->
                        node.children.isEmpty()
                                        || from >= node.children.size()
                                        || clamp(from, node) > clamp(to, node)
                                ? List.of()
                                : List.copyOf(
                                        node.children.subList(
                                                clamp(from, node), clamp(to, node) + 1));
        each(
                "JSON.ARRTRIM",
                List.of(from, to),
                Node::isArray,
                node -> ":" + kept.apply(node).size(),
                node -> node.children.retainAll(kept.apply(node)));
    }

    /** Expects a result for each match, and then changes each distinct match once. */
    private void each(
            String command,
            List<Object> arguments,
            Predicate<Node> fits,
            Function<Node, String> result,
            Consumer<Node> change) {
        run.expect(
                matches.stream().map(node -> fits.test(node) ? result.apply(node) : "nil").toList(),
                command,
                "k",
                path,
                arguments);
        matches.stream().distinct().filter(fits).toList().forEach(change);
    }

    private List<Node> outermost() {
        var inner =
                matches.stream()
                        .flatMap(node -> node.descend().skip(1))
                        .collect(Collectors.toSet());
        return matches.stream().distinct().filter(node -> !inner.contains(node)).toList();
    }

    private static int clamp(int index, Node array) {
        return Math.clamp(
                index < 0 ? array.children.size() + index : index, 0, array.children.size() - 1);
    }

    private static int length(Node string) {
        return string.text.replaceAll("\\\\.", "x").length() - 2;
    }
}
