package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps changing the documents of a search index in a cluster of one shard, and finds
 * each change by a search. It repeats a command on other nodes until it is acknowledged.
 */
final class IndexedDocuments implements AutoCloseable {
    /** Enough vectors and dimensions for the index to get codes. */
    private static final int DOCUMENTS = 3_000;

    private static final int DIMENSIONS = 128;
    private static final List<String> WORDS = List.of("red", "green", "blue", "teal", "pink");

    private record Document(String word, String tag, long number) {}

    private final List<TestNode> nodes;
    private final SplittableRandom random = new SplittableRandom(Effort.seed(1));
    private final Map<String, Document> expected = new TreeMap<>();
    private CompletableFuture<Void> writer = CompletableFuture.completedFuture(null);
    private volatile boolean isWriting;
    private @Nullable RespClient connection;
    private int attempts;
    private long changes;

    /** Creates and fills the index, and starts the changes. */
    IndexedDocuments(List<TestNode> nodes) {
        this.nodes = List.copyOf(nodes);
        String create =
                "FT.CREATE docs PREFIX 1 doc: SCHEMA text TEXT tag TAG number NUMERIC SORTABLE"
                        + " vector VECTOR HNSW 6 TYPE FLOAT32 DISTANCE_METRIC L2 DIM "
                        + DIMENSIONS;
        call((Object[]) create.split(" "));
        IntStream.range(0, DOCUMENTS).forEach(id -> put("doc:" + id));
        start();
    }

    private void start() {
        isWriting = true;
        writer = CompletableFuture.runAsync(this::change, Thread.ofPlatform().daemon()::start);
    }

    /** Stops the changes, compares each node's answers with them, and continues after a task. */
    void check(Runnable whileQuiet) {
        isWriting = false;
        writer.join();
        for (TestNode node : nodes) {
            Await.until(() -> assertAnswers(node));
        }
        Stream<String> rankings =
                nodes.stream()
                        .filter(Release::isUpgraded)
                        .map(node -> Await.value(() -> ranking(node)));
        assertThat(rankings.distinct()).hasSize(1);
        System.out.println("the index is right after " + changes + " changes");
        whileQuiet.run();
        start();
    }

    private void change() {
        while (isWriting) {
            String key = "doc:" + random.nextInt(DOCUMENTS);
            long number = random.nextInt(10) == 0 ? delete(key) : put(key);
            String query = "@number:[" + number + " " + number + "]";
            assertThat(call("FT.SEARCH", "docs", query, "NOCONTENT"))
                    .isEqualTo(expected.containsKey(key) ? "[:1, " + key + "]" : "[:0]");
        }
    }

    private long put(String key) {
        String word = WORDS.get(random.nextInt(WORDS.size()));
        var document = new Document(word, "t" + random.nextInt(7), ++changes);
        call(
                "HSET",
                key,
                "text",
                "a " + word + " bicycle",
                "tag",
                document.tag(),
                "number",
                changes,
                "vector",
                vector(changes));
        expected.put(key, document);
        return changes;
    }

    private long delete(String key) {
        call("DEL", key);
        Document deleted = expected.remove(key);
        return deleted == null ? 0 : deleted.number();
    }

    private static byte[] vector(long number) {
        var bytes = ByteBuffer.allocate(DIMENSIONS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        new SplittableRandom(number).doubles(DIMENSIONS).forEach(x -> bytes.putFloat((float) x));
        return bytes.array();
    }

    private String call(Object... command) {
        return Await.value(() -> {
            try {
                if (connection == null) {
                    connection =
                            nodes.get(attempts++ % nodes.size()).connect(Duration.ofSeconds(2));
                }
                String reply = connection.call(command);
                assertThat(reply).doesNotStartWith("-").isNotEqualTo("closed");
                return reply;
            } catch (UncheckedIOException | AssertionError e) {
                disconnect();
                throw e;
            }
        });
    }

    private void assertAnswers(TestNode node) {
        try (RespClient client = node.connect()) {
            client.run("READONLY");
            assertMatches(client, "*", _ -> true);
            assertMatches(client, "@tag:{t3}", document -> document.tag().equals("t3"));
            for (String word : WORDS) {
                assertMatches(
                        client, "\"" + word + " bicycle\"", found -> found.word().equals(word));
            }
            newest(_ -> true)
                    .limit(20)
                    .forEach(key ->
                            assertThat(
                                            client.call(
                                                    "FT.SEARCH",
                                                    "docs",
                                                    "*=>[KNN 1 @vector $v]",
                                                    "PARAMS",
                                                    2,
                                                    "v",
                                                    vector(expected.get(key).number()),
                                                    "NOCONTENT",
                                                    "DIALECT",
                                                    2))
                                    .isEqualTo("[:1, " + key + "]"));
        }
    }

    /** Returns scores, which depend on the counts of words that a node may have remembered. */
    private static String ranking(TestNode node) {
        try (RespClient client = node.connect()) {
            client.run("READONLY");
            String reply = client.run("FT.SEARCH docs red|bicycle WITHSCORES NOCONTENT");
            assertThat(reply).contains("doc:");
            return reply;
        }
    }

    private void assertMatches(RespClient client, String query, Predicate<Document> matches) {
        List<String> keys = newest(matches).toList();
        assertThat(client.call("FT.SEARCH", "docs", query, "NOCONTENT", "SORTBY", "number", "DESC"))
                .as(query)
                .isEqualTo(
                        "[:" + keys.size() + ", " + String.join(", ", keys.subList(0, 10)) + "]");
    }

    private Stream<String> newest(Predicate<Document> matches) {
        return expected.keySet().stream()
                .filter(key -> matches.test(expected.get(key)))
                .sorted(Comparator.comparingLong(key -> -expected.get(key).number()));
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public void close() {
        isWriting = false;
        writer.exceptionally(_ -> null).join(); // a check reports any failure
        disconnect();
    }
}
