package dev.logkv.server.cost;

import dev.logkv.server.cost.CountedServer.Result;
import dev.logkv.server.cost.RevertibleStore.Stored;
import dev.logkv.testkit.Reply;
import java.util.ArrayList;
import java.util.List;

/**
 * A store with one or more keys of a {@link Shape}. Each count starts from the same data and on a
 * new server, so it does not depend on the requests that were counted before.
 */
final class Fixture implements AutoCloseable {
    /** The variable for the reply to the last request of the setup. */
    private static final String PAYLOAD = "payload";

    private static final int REPLY_CHARS_MAX = 300;

    private final RevertibleStore store = new RevertibleStore();
    private final Shape shape;
    private final int keys;
    private final long memoryBytes;

    Fixture(Shape shape, int keys, long memoryBytes) {
        this.shape = shape;
        this.keys = keys;
        this.memoryBytes = memoryBytes;
        try (var server = new CountedServer(store, memoryBytes)) {
            for (int key = 0; key < keys; key++) {
                server.prepare(shape.create(key));
            }
        }
        store.mark();
    }

    /**
     * Counts a pipeline that repeats a request, and checks its replies. The requests use successive
     * keys, or successive members if there is only one key.
     */
    Result count(Request request, int times) {
        try (var server = new CountedServer(store, memoryBytes)) {
            List<Reply> prepared = List.of();
            for (String template : request.setup()) {
                prepared = server.prepare(repeat(template, times));
            }
            List<List<String>> pipeline = repeat(request.template(), times);
            for (int i = 0; i < prepared.size(); i++) {
                String payload = prepared.get(i).text();
                pipeline.get(i).replaceAll(word -> word.equals(PAYLOAD) ? payload : word);
            }
            Result result = server.count(pipeline);
            result.replies().forEach(reply -> check(request, reply));
            return result;
        } finally {
            store.revert();
        }
    }

    /** Returns what the store holds after the requests of these templates. */
    Stored storedAfter(List<String> templates) {
        try (var server = new CountedServer(store, memoryBytes)) {
            templates.forEach(template -> server.prepare(repeat(template, 1)));
            return store.stored();
        } finally {
            store.revert();
        }
    }

    @Override
    public void close() {
        store.close();
    }

    private List<List<String>> repeat(String template, int times) {
        List<List<String>> requests = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            requests.add(keys == 1 ? shape.expand(template, 0, i) : shape.expand(template, i, 0));
        }
        return requests;
    }

    private void check(Request request, Reply reply) {
        if (!request.accepts(reply)) {
            String text = reply.toString();
            throw new AssertionError(
                    request.name()
                            + " on "
                            + shape.name()
                            + " has an unexpected reply: "
                            + text.substring(0, Math.min(text.length(), REPLY_CHARS_MAX)));
        }
    }
}
