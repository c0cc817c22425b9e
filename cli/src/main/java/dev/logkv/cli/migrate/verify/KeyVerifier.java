package dev.logkv.cli.migrate.verify;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.connect.ValueType.Page;
import dev.logkv.cli.migrate.read.Documents;
import dev.logkv.cli.migrate.read.FieldDeadlines;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.read.KeyState.Elements;
import dev.logkv.cli.migrate.read.KeyState.Unreadable;
import dev.logkv.cli.migrate.read.StreamReader;
import dev.logkv.cli.migrate.read.StreamView;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.server.client.Endpoint;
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
public final class KeyVerifier {
    private static final String MISSING = "it is missing in the target";

    /** Examines the target's replies, and returns a description of the difference, or null. */
    private interface Test {
        @Nullable String apply(List<Reply> replies);
    }

    private record Check(KeyState key, int requestCount, Test test) {}

    private final Destination target;
    private final Map<KeyState, String> differences = new LinkedHashMap<>();

    /** Each key's deadline (expiry time) as read from the target. */
    private final Map<KeyState, Long> deadlines = new HashMap<>();

    /** The keys whose deadline differs, which is reported only if their content is equal. */
    private final List<KeyState> otherDeadlines = new ArrayList<>();

    private final List<Request> requests = new ArrayList<>();
    private final List<Check> checks = new ArrayList<>();

    /** The size of the requests and of their expected replies. */
    private long bytes;

    private KeyVerifier(Destination target) {
        this.target = target;
    }

    /** Reports the keys that differ, and returns the others. */
    public static List<KeyState> verify(Destination target, int database, List<KeyState> keys) {
        Map<KeyState, String> differences = differences(target, keys);
        differences.forEach((key, how) ->
                target.report.add(Kind.DIFFERS, Subject.key(database, key.origin()), how));
        return keys.stream().filter(key -> !differences.containsKey(key)).toList();
    }

    /** Returns the keys that differ, and how. */
    public static Map<KeyState, String> differences(Destination target, List<KeyState> keys) {
        return target.progress.retry(() -> new KeyVerifier(target).run(keys));
    }

    private Map<KeyState, String> run(List<KeyState> keys) {
        for (KeyState key : keys) {
            add(
                    key,
                    target.reader.askDeadline(key.name()),
                    replies -> compareDeadline(key, replies));
            try {
                switch (key.value()) {
                    case null -> {}
                    case Elements elements -> compareElements(key, elements);
                    case KeyState.Stream(StreamView stream) ->
                            compareAlone(key, _ -> compareStream(key, stream));
                    case KeyState.Document document ->
                            compareDocument(key, target.textOf(document));
                    case Unreadable(Refusal refusal) -> throw refusal;
                }
            } catch (Refusal e) {
                differences.put(key, e.reason());
            }
        }
        flush();
        otherDeadlines.forEach(key -> differences.putIfAbsent(key, "the deadline differs"));
        Map<Endpoint, Long> times = new HashMap<>();
        differences.keySet().removeIf(key -> hasExpiredOnBothSides(key, times));
        return differences;
    }

    private @Nullable String compareDeadline(KeyState key, List<Reply> replies) {
        long actual = target.reader.readDeadline(replies.iterator()).number();
        deadlines.put(key, actual);
        if (key.value() == null) {
            return actual == Clocks.ABSENT || hasOnlyDueFields(key)
                    ? null
                    : "it is only in the target";
        }
        if (actual == Clocks.ABSENT) {
            // A hash also disappears when all its fields expire. The content comparison handles
            // that case.
            return mayExpire(key) ? null : MISSING;
        }
        boolean isExact =
                target.reader.hasExactDeadlines()
                        && (key.server() == null || key.server().hasExactDeadlines());
        if (!target.clocks.matches(key.name(), key.deadline(), actual, isExact)) {
            otherDeadlines.add(key);
        }
        return null;
    }

    private boolean hasOnlyDueFields(KeyState key) {
        return target.hasFieldDeadlines
                && target.deployment.call(Request.of("TYPE", key.name())).text().equals("hash")
                && compareExpiringHash(key) == null;
    }

    private @Nullable String compareStream(KeyState key, StreamView stream) {
        return new StreamReader(target.deployment, key.name(), target.progress)
                .difference(stream, target.clocks);
    }

    private void compareDocument(KeyState key, byte[] text) {
        bytes += text.length;
        expect(
                key,
                List.of(Documents.read(key.name())),
                replies ->
                        !replies.getFirst().isNull()
                                && Documents.areEqual(text, replies.getFirst().bytes()));
    }

    private void compareElements(KeyState key, Elements elements) {
        if (mayExpire(key) && !elements.isOnePage()) {
            compareAlone(key, _ -> compareExpiringHash(key));
            return;
        }
        long length = elements.length().getAsLong();
        expect(
                key,
                List.of(elements.type().length(key.name())),
                replies -> replies.getFirst().number() == length);
        elements.pages()
                .accept(page -> {
                    if (!differences.containsKey(key)) {
                        comparePage(key, elements.type(), page);
                    }
                });
    }

    /**
     * Queues a comparison of each element of a page with the target. A digest of the value would
     * not work, because a scan of the source may return duplicates.
     */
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
        if (target.hasFieldDeadlines && !page.deadlines().isEmpty()) {
            expect(
                    key,
                    List.of(FieldDeadlines.ask(name, page)),
                    replies ->
                            IntStream.range(0, page.deadlines().size())
                                    .allMatch(i ->
                                            target.clocks.matches(
                                                    name,
                                                    page.deadline(i),
                                                    replies.getFirst().at(i).number(),
                                                    true)));
        }
    }

    /**
     * Queues a content comparison. If it fails for a hash with expiring fields, the hash is
     * compared again, ignoring the fields that may have expired.
     */
    private void expect(KeyState key, List<Request> reads, Predicate<List<Reply>> isEqual) {
        add(
                key,
                reads,
                replies -> {
                    if (isEqual.test(replies)) {
                        return null;
                    }
                    return mayExpire(key) ? compareExpiringHash(key) : Report.CONTENT_DIFFERS;
                });
    }

    private boolean mayExpire(KeyState key) {
        return target.hasFieldDeadlines && key.value() instanceof Elements hash && hash.mayExpire();
    }

    private @Nullable String compareExpiringHash(KeyState key) {
        return HashVerifier.difference(
                target,
                key.name(),
                key.value() instanceof Elements hash ? hash.pages() : _ -> {},
                key.marginMillis());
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
                    // The replies are far larger than expected, so fail every check of this
                    // pipeline.
                    Collections.nCopies(requests.size(), new Reply(e));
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
                && Math.max(expected, actual) - Destination.SLACK_MILLIS - key.marginMillis()
                        <= times.computeIfAbsent(
                                target.deployment.owner(key.name()), _ -> target.now(key.name()));
    }
}
