package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.ValueType.Page;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbStream;
import dev.logkv.server.rdb.RdbValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares keys of the target's selected database with their {@link KeyState}, in pipelines. */
final class StateVerifier {
    private static final String MISSING = "it is missing in the target";

    /** A comparison, which yields the difference or null from the replies to its requests. */
    private interface Test {
        @Nullable String apply(List<Reply> replies);
    }

    private record Check(KeyState key, int requestCount, Test test) {}

    private final Destination target;
    private final Map<KeyState, String> differences = new LinkedHashMap<>();

    /** The deadlines in the target. */
    private final Map<KeyState, Long> deadlines = new HashMap<>();

    private final List<Request> requests = new ArrayList<>();
    private final List<Check> checks = new ArrayList<>();

    /** The size of the requests and of their expected replies. */
    private long bytes;

    private StateVerifier(Destination target) {
        this.target = target;
    }

    /** Returns the keys that differ, and how. */
    static Map<KeyState, String> differences(Destination target, List<KeyState> keys) {
        return target.progress.retry(() -> new StateVerifier(target).run(keys));
    }

    private Map<KeyState, String> run(List<KeyState> keys) {
        for (KeyState key : keys) {
            add(
                    key,
                    target.reader.askDeadline(key.name()),
                    replies -> compareDeadline(key, replies));
            switch (key.value()) {
                case null -> {}
                case RdbElements elements -> compareElements(key, elements);
                case RdbStream stream ->
                        compareAlone(
                                key,
                                _ ->
                                        new StreamReader(
                                                        target.deployment,
                                                        key.name(),
                                                        target.progress)
                                                .difference(
                                                        new SavedStream(stream, target.progress),
                                                        target.clocks));
                case RdbValue.Foreign _ -> differences.put(key, MISSING);
            }
        }
        flush();
        Map<Endpoint, Long> times = new HashMap<>();
        differences.keySet().removeIf(key -> hasExpiredOnBothSides(key, times));
        return differences;
    }

    private @Nullable String compareDeadline(KeyState key, List<Reply> replies) {
        long actual = target.reader.readDeadline(replies.iterator()).number();
        deadlines.put(key, actual);
        if (key.value() == null) {
            return actual == Clocks.ABSENT ? null : "it is only in the target";
        }
        if (actual == Clocks.ABSENT) {
            // Whether all its fields have expired is for the comparison of the content to say.
            return key.value() instanceof RdbElements hash && hash.hasDeadlines() ? null : MISSING;
        }
        return target.clocks.matches(
                        key.name(), key.deadline(), actual, target.reader.hasExactDeadlines())
                ? null
                : "the deadline differs";
    }

    private void compareElements(KeyState key, RdbElements elements) {
        byte[] name = key.name();
        ValueType type = KeyState.type(elements);
        if (elements.hasDeadlines() && target.hasFieldDeadlines && !KeyState.isOnePage(elements)) {
            compareAlone(key, _ -> compareExpiringHash(name, elements));
            return;
        }
        expect(
                key,
                List.of(type.length(name)),
                replies -> replies.getFirst().number() == elements.size());
        KeyState.forEachPage(
                elements,
                page -> {
                    if (!differences.containsKey(key)) {
                        comparePage(key, type, page);
                    }
                });
    }

    private void comparePage(KeyState key, ValueType type, Page page) {
        byte[] name = key.name();
        page.items().forEach(item -> bytes += item.length + (long) Long.BYTES);
        if (type.isIndexed()) {
            expect(
                    key,
                    List.of(type.readRange(name, page)),
                    replies ->
                            Arrays.deepEquals(
                                    page.items().toArray(),
                                    type.items(replies.getFirst()).toArray()));
        } else {
            expect(key, type.lookUp(name, page), replies -> type.isFound(page, replies));
        }
        if (type == ValueType.HASH && target.hasFieldDeadlines) {
            expect(
                    key,
                    List.of(FieldDeadlines.ask(name, page)),
                    replies ->
                            IntStream.range(0, page.deadlines().size())
                                    .allMatch(
                                            i ->
                                                    target.clocks.matches(
                                                            name,
                                                            page.deadline(i),
                                                            replies.getFirst().at(i).number(),
                                                            true)));
        }
    }

    /** Expects equal content. A hash that seems to differ may only have lost expired fields. */
    private void expect(KeyState key, List<Request> reads, Predicate<List<Reply>> isEqual) {
        add(
                key,
                reads,
                replies -> {
                    if (isEqual.test(replies)) {
                        return null;
                    }
                    return key.value() instanceof RdbElements hash
                                    && hash.hasDeadlines()
                                    && target.hasFieldDeadlines
                            ? compareExpiringHash(key.name(), hash)
                            : Report.CONTENT_DIFFERS;
                });
    }

    private @Nullable String compareExpiringHash(byte[] name, RdbElements hash) {
        return HashVerifier.difference(target, name, pages -> KeyState.forEachPage(hash, pages), 0);
    }

    /** Adds a comparison that sends its own requests. */
    private void compareAlone(KeyState key, Test test) {
        add(key, List.of(), test);
    }

    private void add(KeyState key, List<Request> reads, Test test) {
        checks.add(new Check(key, reads.size(), test));
        for (Request read : reads) {
            if (read.bytes() > target.requestBytesMax) {
                differences.putIfAbsent(key, MISSING);
                checks.removeLast();
                return;
            }
            bytes += read.bytes();
        }
        requests.addAll(reads);
        if (bytes >= Deployment.DUPLEX_BYTES) {
            flush();
        }
    }

    private void flush() {
        List<Reply> replies;
        try {
            replies = target.deployment.run(requests, null);
        } catch (Refusal e) {
            replies =
                    Collections.nCopies(requests.size(), new Reply(e)); // far larger than expected
        }
        int from = 0;
        for (Check check : checks) {
            if (!differences.containsKey(check.key())) {
                evaluate(check, replies.subList(from, from + check.requestCount()));
            }
            from += check.requestCount();
        }
        requests.clear();
        checks.clear();
        bytes = 0;
        target.progress.advance(0);
    }

    private void evaluate(Check check, List<Reply> replies) {
        try {
            String difference = check.test().apply(replies);
            if (difference != null) {
                differences.put(check.key(), difference);
            }
        } catch (Refusal e) {
            differences.put(check.key(), e.reason());
        }
    }

    private boolean hasExpiredOnBothSides(KeyState key, Map<Endpoint, Long> times) {
        long expected = target.clocks.translate(key.name(), key.deadline());
        long actual = deadlines.getOrDefault(key, Clocks.NEVER);
        return expected != Clocks.NEVER
                && actual != Clocks.NEVER
                && Math.max(expected, actual) - Destination.SLACK_MILLIS
                        <= times.computeIfAbsent(
                                target.deployment.owner(key.name()), _ -> target.now(key.name()));
    }
}
