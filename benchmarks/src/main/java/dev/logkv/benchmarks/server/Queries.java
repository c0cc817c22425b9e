package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Measures pages, facets, text and the nearest vectors, beside {@link QueryPeers}. Each data set
 * has a new server.
 */
final class Queries extends SearchPart {
    /** A group of rows. */
    enum DataSet {
        PAGES,
        PACKAGES,
        VECTORS,
        RECALL,
        CROWD
    }

    static final int DIMENSIONS = 768;

    private static final int QUERIES = 100;
    private static final int CROWD = 60;

    @Option(
            names = "--sets",
            split = ",",
            paramLabel = "A,B",
            description = "Of pages, packages, vectors, recall and crowd.")
    private List<String> sets =
            Stream.of(DataSet.values()).map(set -> set.name().toLowerCase(Locale.ROOT)).toList();

    @Option(
            names = "--documents",
            paramLabel = "N",
            description = "Documents of the pages, and the most packages.")
    private int documents = 400_000;

    @Option(names = "--vectors", paramLabel = "N", description = "Vectors of 768 dimensions.")
    private int vectors = 100_000;

    @Option(
            names = "--peers",
            arity = "1",
            paramLabel = "BOOLEAN",
            description = "Whether to measure SQLite and Lucene.")
    private boolean hasPeers = true;

    @Option(
            names = "--embeddings",
            paramLabel = "FILE",
            description =
                    "Vectors of 384 little-endian floats for the recall. The last third should be of another topic. Default: generated ones.")
    private @Nullable Path embeddings;

    @Override
    public void validate() {
        super.validate();
        var _ = dataSets();
        requireRange("--documents", documents, 2_000, 100_000_000);
        requireRange("--vectors", vectors, 1_000, 10_000_000);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        var _ = available(sandbox, List.of(ServerKind.LOGKV));
        var peers = new QueryPeers(sandbox.newDirectory(), this::addCell);
        for (DataSet set : dataSets()) {
            Server server = start(sandbox, ServerKind.LOGKV);
            try (Connection connection = server.connect()) {
                switch (set) {
                    case PAGES -> {
                        pages(server, connection, documents / 100);
                        pages(server, connection, documents);
                    }
                    case PACKAGES -> packages(server, connection);
                    case VECTORS -> vectors(server, connection);
                    case RECALL -> recall(server, connection);
                    case CROWD -> crowd(server, connection);
                }
            }
            server.kill();
            if (hasPeers) {
                switch (set) {
                    case PAGES -> List.of(documents / 100, documents).forEach(peers::pages);
                    case PACKAGES -> peers.packages(DebianPackage.read(documents));
                    case VECTORS -> peers.vectors(vectors);
                    case RECALL, CROWD -> {}
                }
            }
        }
        report(
                page,
                List.of("work", "LogKV, CPU us/request", "SQLite with FTS5, or Lucene's HNSW"));
    }

    private List<DataSet> dataSets() {
        return sets.stream().map(name -> DataSet.valueOf(name.toUpperCase(Locale.ROOT))).toList();
    }

    private void pages(Server server, Connection connection, int count)
            throws IOException, InterruptedException {
        String index = "orders" + count;
        connection.expect(
                "OK",
                words(
                        "FT.CREATE "
                                + index
                                + " PREFIX 1 "
                                + index
                                + ": SCHEMA time NUMERIC SORTABLE"));
        send(
                connection,
                256,
                sent -> sent < count,
                i -> words("HSET " + index + ":" + i + " time " + i),
                "1");
        search(
                server,
                connection,
                QueryPeers.firstTen(count),
                "FT.SEARCH " + index + " * SORTBY time DESC",
                count + " " + index + ":" + (count - 1) + " ");
        search(
                server,
                connection,
                QueryPeers.countOfAll(count),
                "FT.SEARCH " + index + " * LIMIT 0 0",
                Integer.toString(count));
    }

    private void packages(Server server, Connection connection)
            throws IOException, InterruptedException {
        List<DebianPackage> all = DebianPackage.read(documents);
        String[] create =
                words(
                        "FT.CREATE p SCHEMA name TAG section TAG SORTABLE size NUMERIC SORTABLE description TEXT WEIGHT 5 details TEXT");
        // Half of the first load's time is the JIT compiler's.
        for (String name : List.of(QueryPeers.LOADING + " into a new server", QueryPeers.LOADING)) {
            connection.expect("OK", "FLUSHALL");
            server.settle(Duration.ofMinutes(1));
            connection.expect("OK", create);
            load(server, connection, name, all.size(), i -> request(i, all.get(i)), "5");
        }
        search(
                server,
                connection,
                QueryPeers.FACETS,
                "FT.AGGREGATE p * GROUPBY 1 @section REDUCE COUNT 0 AS count",
                "");
        for (Map.Entry<String, String> text : QueryPeers.TEXTS.entrySet()) {
            search(
                    server,
                    connection,
                    text.getKey(),
                    "FT.SEARCH p " + text.getValue() + " DIALECT 2",
                    "");
        }
        search(
                server,
                connection,
                "the best 10 packages for a common word in a small section",
                "FT.SEARCH p (@section:{shells})(libc6) DIALECT 2",
                "");
        search(
                server,
                connection,
                "the first 10 packages of a large section",
                "FT.SEARCH p @section:{libs} DIALECT 2",
                "");
        search(
                server,
                connection,
                "the first 10 rows of an aggregation",
                "FT.AGGREGATE p * LOAD 1 @description LIMIT 0 10",
                all.size() + " ");
    }

    private static String[] request(int number, DebianPackage each) {
        return new String[] {
            "HSET",
            "p:" + number,
            "name",
            each.name(),
            "section",
            each.section(),
            "size",
            Long.toString(each.size()),
            "description",
            each.description(),
            "details",
            each.details()
        };
    }

    private void vectors(Server server, Connection connection)
            throws IOException, InterruptedException {
        connection.expect(
                "OK",
                words(
                        "FT.CREATE v SCHEMA tag TAG v VECTOR HNSW 6 TYPE FLOAT32 DISTANCE_METRIC COSINE DIM "
                                + DIMENSIONS));
        load(
                server,
                connection,
                QueryPeers.WRITING,
                vectors,
                i ->
                        new String[] {
                            "HSET",
                            "v:" + i,
                            "tag",
                            "t" + i % 10,
                            "v",
                            Embeddings.blob(Embeddings.clustered(i, DIMENSIONS))
                        },
                "2");
        var random = new SplittableRandom(1);
        for (String filter : List.of("*", "@tag:{t7}")) {
            repeat(
                    server,
                    connection,
                    QueryPeers.nearest(vectors)
                            + (filter.equals("*") ? "" : ", with a tag that 10% have"),
                    1,
                    _ ->
                            nearest(
                                    "v",
                                    filter,
                                    "v",
                                    Embeddings.clustered(
                                            vectors + random.nextInt(vectors), DIMENSIONS)),
                    "10 ");
        }
    }

    /**
     * Compares the field with codes to an exact one. The queries are the last vectors of each
     * topic, which are not stored.
     */
    private void recall(Server server, Connection connection)
            throws IOException, InterruptedException {
        List<float[]> all =
                embeddings != null
                        ? Embeddings.read(embeddings, 384)
                        : IntStream.range(0, vectors / 4)
                                .mapToObj(i -> Embeddings.clustered(i, 384))
                                .toList();
        int second = all.size() / 3 * 2;
        int count = second - QUERIES;
        var shapes = new LinkedHashMap<String, BiFunction<Float, Integer, Float>>();
        shapes.put("", (number, _) -> number);
        shapes.put(", with a common offset", (number, _) -> number + 0.2f);
        shapes.put(
                ", with uneven dimensions",
                (number, dimension) -> dimension % 32 == 0 ? 20 * number : number);
        for (Map.Entry<String, BiFunction<Float, Integer, Float>> shape : shapes.entrySet()) {
            List<float[]> shaped =
                    all.stream().map(vector -> reshape(vector, shape.getValue())).toList();
            String space = " 6 TYPE FLOAT32 DISTANCE_METRIC COSINE DIM 384";
            connection.expect("OK", "FLUSHALL");
            connection.expect(
                    "OK",
                    words(
                            "FT.CREATE r SCHEMA tag TAG v AS coded VECTOR HNSW"
                                    + space
                                    + " v AS exact VECTOR FLAT"
                                    + space));
            write(server, connection, shaped.subList(0, count), 1);
            addRecall(connection, shape.getKey(), "*", shaped.subList(count, second));
            if (shape.getKey().isEmpty()) {
                addRecall(
                        connection,
                        ", with a tag that 10% have",
                        "@tag:{t0}",
                        shaped.subList(count, second));
                write(server, connection, shaped.subList(second, all.size() - QUERIES), 2);
                addRecall(
                        connection,
                        ", after half were replaced by another topic's",
                        "*",
                        shaped.subList(all.size() - QUERIES, all.size()));
            }
        }
    }

    private static float[] reshape(float[] vector, BiFunction<Float, Integer, Float> shape) {
        float[] shaped = new float[vector.length];
        for (int i = 0; i < vector.length; i++) {
            shaped[i] = shape.apply(vector[i], i);
        }
        return shaped;
    }

    private static void write(Server server, Connection connection, List<float[]> some, int stride)
            throws IOException, InterruptedException {
        send(
                connection,
                PIPELINE,
                sent -> sent < some.size(),
                i ->
                        new String[] {
                            "HSET",
                            "r:" + i * stride,
                            "tag",
                            "t" + i % 10,
                            "v",
                            Embeddings.blob(some.get(i))
                        },
                "");
        server.settle(Duration.ofMinutes(1));
    }

    private void addRecall(
            Connection connection, String suffix, String filter, List<float[]> queries)
            throws IOException {
        long found = 0;
        for (float[] query : queries) {
            List<String> exact =
                    List.of(words(connection.call(nearest("r", filter, "exact", query))));
            found +=
                    Stream.of(words(connection.call(nearest("r", filter, "coded", query))))
                            .skip(1)
                            .filter(exact::contains)
                            .count();
        }
        addCell(
                "recall of 10" + suffix,
                String.format(Locale.ROOT, "%.3f", found / (10.0 * queries.size())));
    }

    /**
     * Sends many sorted searches at once, and times the writes of another client until all are
     * answered.
     */
    private void crowd(Server server, Connection connection)
            throws IOException, InterruptedException {
        int count = documents / 10;
        connection.expect("OK", words("FT.CREATE c PREFIX 1 c: SCHEMA name TEXT"));
        send(connection, 256, sent -> sent < count, i -> words("HSET c:" + i + " name n" + i), "1");
        String[] search = words("FT.SEARCH c * SORTBY name LIMIT " + count / 2 + " 10");
        String expected = connection.call(search);
        server.settle(Duration.ofMinutes(1));
        var isDone = new AtomicBoolean();
        CompletableFuture<List<Double>> waits =
                CompletableFuture.supplyAsync(() -> probe(server, words("SET other 1"), isDone));
        var clients = new ArrayList<Connection>();
        try {
            for (int i = 0; i < CROWD; i++) {
                clients.add(server.connect());
                clients.getLast().send(search);
                clients.getLast().flush();
            }
            for (Connection client : clients) {
                client.expectReply(expected, "FT.SEARCH");
                client.close();
            }
        } finally {
            isDone.set(true);
        }
        addCell(
                "the longest SET during " + CROWD + " sorted searches",
                Figures.number(Collections.max(waits.join())) + " ms");
    }

    private void search(
            Server server, Connection connection, String name, String command, String replyStart)
            throws IOException, InterruptedException {
        repeat(server, connection, name, 1, _ -> words(command), replyStart);
    }

    private static String[] nearest(String index, String filter, String field, float[] vector) {
        return new String[] {
            "FT.SEARCH",
            index,
            filter + "=>[KNN 10 @" + field + " $v]",
            "NOCONTENT",
            "PARAMS",
            "2",
            "v",
            Embeddings.blob(vector),
            "DIALECT",
            "2"
        };
    }

    private static String[] words(String text) {
        return text.split(" ");
    }
}
