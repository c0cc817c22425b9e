package dev.logkv.server.type.json;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates values and paths from few names, so that paths often match.
 *
 * @param stringBytes the length of the longest strings
 */
record RandomJson(Random random, int stringBytes) {
    private static final List<String> NAMES = List.of("\"a\"", "\"b\"", "\"c\"", "\"]\\\",\"");

    /** The steps of a path after its {@code $}, and what they select from a tree. */
    record Steps(String text, Function<Node, Stream<Node>> select) {
        Steps then(Steps next) {
            return new Steps(text + next.text, select.andThen(nodes -> nodes.flatMap(next.select)));
        }
    }

    String name() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    int index() {
        return random.nextInt(-4, 5);
    }

    Node string() {
        String unit = List.of("x", "\\\\", "\\\"", "}", ",").get(random.nextInt(5));
        return new Node(
                '"' + unit.repeat(random.nextInt(random.nextInt(3) == 0 ? stringBytes : 3)) + '"');
    }

    Node value(int levels) {
        int choice = random.nextInt(levels == 0 ? 5 : 12);
        Node node =
                switch (choice) {
                    case 0 -> new Node(List.of("null", "true", "false").get(random.nextInt(3)));
                    case 1, 2 -> new Node(Integer.toString(random.nextInt(-2, 12)));
                    case 3, 4 -> string();
                    default -> new Node(random.nextBoolean() ? "[" : "{");
                };
        for (int i = choice < 5 ? 0 : random.nextInt(6); i > 0; i--) {
            String name = node.isObject() ? name() : "";
            if (node.isArray() || node.member(name).findAny().isEmpty()) {
                node.children.add(value(levels - 1).copyAs(name));
            }
        }
        return node;
    }

    Steps path() {
        var path = new Steps("", Stream::of);
        for (int i = random.nextInt(3); i > 0; i--) {
            path =
                    path.then(
                            random.nextInt(3) > 0
                                    ? step()
                                    : new Steps("..", Node::descend).then(step()));
        }
        return path;
    }

    private Steps step() {
        String name = name();
        String other = name();
        int from = index();
        int to = index();
        int stride = random.nextInt(1, 3);
        int bound = random.nextInt(10);
        return switch (random.nextInt(8)) {
            case 0 -> new Steps("[" + name + "]", node -> node.member(name));
            case 1 ->
                    new Steps(
                            "[" + name + "," + other + "]",
                            node -> Stream.of(name, other).flatMap(node::member));
            case 2 ->
                    elements(
                            from + "," + to,
                            size -> IntStream.of(from, to).map(i -> i < 0 ? size + i : i));
            case 3 ->
                    elements(
                            from + ":" + to + ":" + stride,
                            size ->
                                    IntStream.iterate(
                                            from < 0 ? Math.max(0, size + from) : from,
                                            i -> i < (to < 0 ? size + to : to),
                                            i -> i + stride));
            case 4 -> children("?(@<" + bound + ")", child -> isBelow(child, bound));
            case 5 ->
                    children(
                            "?(@[" + name + "]&&@.*<" + bound + ")",
                            child ->
                                    child.member(name).findAny().isPresent()
                                            && child.children.stream()
                                                    .anyMatch(each -> isBelow(each, bound)));
            default -> children("*", _ -> true);
        };
    }

    private static boolean isBelow(Node node, int bound) {
        return node.isNumber() && Long.parseLong(node.text) < bound;
    }

    private static Steps children(String text, Predicate<Node> test) {
        return new Steps("[" + text + "]", node -> node.children.stream().filter(test));
    }

    private static Steps elements(String text, Function<Integer, IntStream> indexes) {
        return new Steps(
                "[" + text + "]",
                node ->
                        indexes.apply(node.children.size())
                                .filter(i -> node.isArray() && i >= 0 && i < node.children.size())
                                .mapToObj(node.children::get));
    }
}
