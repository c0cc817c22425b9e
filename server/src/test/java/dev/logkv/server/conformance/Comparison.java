package dev.logkv.server.conformance;

import dev.logkv.server.conformance.Peer.Result;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs the same requests on Redis and on LogKV, and compares replies and notifications. */
final class Comparison implements AutoCloseable {
    private static final int HISTORY_REQUESTS = 5000;
    private static final int SHOWN_REQUESTS = 12;
    private static final int SHOWN_REPLY_CHARS = 300;

    /** A difference between the servers. Their data may differ afterwards. */
    static final class Mismatch extends Exception {
        private static final long serialVersionUID = 1;

        /** The command, or the event, that differs. */
        final String subject;

        Mismatch(String subject, String message) {
            super(message);
            this.subject = subject;
        }
    }

    private final Reference reference;
    private final Peer redis;
    private final Peer logkv;
    private final Deque<Request> history = new ArrayDeque<>();
    private final Set<String> succeeded;

    /**
     * Connects to both servers.
     *
     * @param succeeded collects the names of the commands that reply without an error
     */
    Comparison(
            Reference reference,
            InetSocketAddress redisAddress,
            InetSocketAddress logkvAddress,
            int protocol,
            Set<String> succeeded) {
        this.reference = reference;
        this.succeeded = succeeded;
        redis = new Peer(redisAddress, protocol);
        logkv = new Peer(logkvAddress, protocol);
        // XINFO has the fields of Redis 7.2 only for such a client.
        List<Request> greeting = List.of(Request.of("CLIENT", "SETINFO", "lib-name", "comparison"));
        logkv.send(greeting);
        logkv.receive(greeting);
    }

    /** Runs a batch, and returns Redis's last reply. */
    Object run(List<Request> batch) throws Mismatch {
        redis.send(batch);
        logkv.send(batch);
        List<Result> expected = redis.receive(batch);
        List<Result> actual = logkv.receive(batch);
        Object previous = "";
        for (int i = 0; i < expected.size(); i++) {
            compare(expected.get(i), actual.get(i), previous);
            previous = expected.get(i).reply();
        }
        compare(redis.notifications(), logkv.notifications());
        for (int i = 0; i < expected.size(); i++) {
            if (expected.get(i).request().name().equals("SPOP")) {
                mirrorPop(expected.get(i), actual.get(i));
            }
        }
        return previous;
    }

    /** Compares all keys with their types, deadlines and values. It ends on database 0. */
    void compareData() throws Mismatch {
        for (String database : Arguments.DATABASES.reversed()) {
            Object keys = run(List.of(Request.of("SELECT", database), Request.of("KEYS", "*")));
            for (String key : Oracle.leaves(keys)) {
                compareValue(key);
                exchangePayloads(key);
                run(
                        List.of(
                                Request.of("PEXPIRETIME", key),
                                Request.of("ZSCAN", key, "0"),
                                Request.of("XINFO", "STREAM", key, "FULL", "COUNT", "0")));
            }
        }
    }

    @Override
    public void close() {
        redis.close();
        logkv.close();
    }

    /** Has each server restore the other's payload of a key, and compares the copies. */
    private void exchangePayloads(String key) throws Mismatch {
        String copy = key + "/copy";
        String ofRedis = redis.run("DUMP", key, List.of()).getFirst();
        String ofLogkv = logkv.run("DUMP", key, List.of()).getFirst();
        List<String> expected = redis.run("RESTORE", copy, List.of("0", ofLogkv));
        List<String> actual = logkv.run("RESTORE", copy, List.of("0", ofRedis));
        if (!expected.equals(List.of("+OK")) || !actual.equals(expected)) {
            throw mismatch("payload", Request.of("RESTORE of", key), expected, actual);
        }
        compareValue(copy);
        run(List.of(Request.of("DEL", copy)));
    }

    private void compareValue(String key) throws Mismatch {
        Object fields =
                run(
                        List.of(
                                Request.of("GET", key),
                                Request.of("HGETALL", key),
                                Request.of("LRANGE", key, "0", "-1"),
                                Request.of("SMEMBERS", key),
                                Request.of("ZRANGE", key, "0", "-1", "WITHSCORES"),
                                Request.of("XRANGE", key, "-", "+"),
                                Request.of("XINFO", "GROUPS", key),
                                Request.of("HKEYS", key)));
        if (reference == Reference.REDIS_8_8) {
            run(List.of(Request.of("HPEXPIRETIME", key).withFields(Oracle.leaves(fields))));
        }
    }

    private void compare(Result expected, Result actual, Object previous) throws Mismatch {
        Request request = expected.request();
        if (!request.equals(actual.request())
                || !Oracle.agree(
                        request,
                        reference.adapt(request, expected.reply()),
                        reference.adapt(request, actual.reply()),
                        previous)) {
            throw mismatch(request.name(), request, expected.reply(), actual.reply());
        }
        history.add(request);
        if (history.size() > HISTORY_REQUESTS) {
            history.remove();
        }
        if (!Oracle.isError(expected.reply())) {
            String name = request.name();
            succeeded.add(
                    (name.matches("OBJECT|MEMORY|XGROUP|XINFO")
                                    ? name + "|" + request.word(1)
                                    : name)
                            .toLowerCase(Locale.ROOT));
        }
    }

    private void compare(List<String> expected, List<String> actual) throws Mismatch {
        if (expected.equals(actual)) {
            return;
        }
        int same = 0;
        while (same < Math.min(expected.size(), actual.size())
                && expected.get(same).equals(actual.get(same))) {
            same++;
        }
        List<String> first = expected.subList(same, Math.min(same + 6, expected.size()));
        List<String> second = actual.subList(same, Math.min(same + 6, actual.size()));
        String[] event = (first.isEmpty() ? second : first).getFirst().split(":|\\s(?=\\S+$)", 3);
        throw mismatch(
                "event " + event[2], Request.of("notifications of", event[1]), first, second);
    }

    /** Makes Redis pop the members that LogKV has chosen. The set is not empty if they differ. */
    private void mirrorPop(Result expected, Result actual) {
        List<String> chosen = Oracle.leaves(actual.reply());
        List<String> popped = Oracle.leaves(expected.reply());
        if (!Set.copyOf(chosen).equals(Set.copyOf(popped))) {
            redis.run("SADD", expected.request().word(1), popped);
            redis.run("SREM", expected.request().word(1), chosen);
            redis.notifications();
        }
    }

    private Mismatch mismatch(String subject, Request request, Object expected, Object actual) {
        var related = new ArrayList<Request>();
        for (Request earlier : history.reversed()) {
            if (related.size() < SHOWN_REQUESTS
                    && (request.words().size() == 1 || earlier.words().contains(request.word(1)))) {
                related.addFirst(earlier);
            }
        }
        return new Mismatch(
                subject,
                request
                        + ("\n  Redis: " + Request.show(expected.toString(), SHOWN_REPLY_CHARS))
                        + ("\n  LogKV: " + Request.show(actual.toString(), SHOWN_REPLY_CHARS))
                        + related.stream()
                                .map(earlier -> "\n    after " + earlier)
                                .collect(Collectors.joining()));
    }
}
