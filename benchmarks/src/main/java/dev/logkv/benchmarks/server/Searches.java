package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import picocli.CommandLine.Option;

/**
 * Measures the server's CPU time for searches and indexed writes. Each data set has a new server.
 */
final class Searches extends SearchPart {
    private static final int MESSAGES = 50;
    private static final int DIMENSIONS = 768;
    private static final String CHATS =
            "FT.CREATE chats ON JSON PREFIX 1 chat: SCHEMA $.chat AS chat TAG $.role AS role TAG $.tenant AS tenant TAG $.time AS time NUMERIC";

    @Option(names = "--servers", paramLabel = "A,B", description = ServerKind.CHOICES)
    private String servers = "logkv,kvrocks";

    @Option(
            names = "--documents",
            paramLabel = "N",
            description = "Documents of 1 KB in the large index.")
    private int documents = 1_000_000;

    @Option(names = "--vectors", paramLabel = "N", description = "Vectors of 768 dimensions.")
    private int vectors = 100_000;

    @Override
    public void validate() {
        ServerKind.parse(servers);
        requireRange("--documents", documents, 100 * MESSAGES, 100_000_000);
        requireRange("--vectors", vectors, 1_000, 10_000_000);
        super.validate();
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        var header = new ArrayList<>(List.of("work"));
        for (ServerKind kind : available(sandbox, ServerKind.parse(servers))) {
            header.add(kind.title() + ", CPU us/request");
            chats(start(sandbox, kind), documents / 100);
            chats(start(sandbox, kind), documents);
            if (kind == ServerKind.LOGKV) {
                vectors(start(sandbox, kind));
            }
        }
        report(page, header);
    }

    private void chats(Server server, int count) throws IOException, InterruptedException {
        int chats = count / MESSAGES;
        String among = " among " + Figures.number(count);
        try (Connection connection = server.connect()) {
            // Kvrocks has no AS, and takes the name of a member for its path.
            connection.expect(
                    "OK",
                    (server.kind() == ServerKind.KVROCKS
                                    ? CHATS.replaceAll("\\$\\.\\w+ AS ", "")
                                    : CHATS)
                            .split(" "));
            load(
                    server,
                    connection,
                    "JSON.SET, loading " + Figures.number(count),
                    count,
                    i -> message("chat:", i, i % chats),
                    "OK");
            var random = new SplittableRandom(1);
            repeat(
                    server,
                    connection,
                    "newest 10 of a conversation" + among,
                    PIPELINE,
                    _ ->
                            ("FT.SEARCH chats @chat:{c"
                                            + random.nextInt(chats)
                                            + "} SORTBY time DESC LIMIT 0 10")
                                    .split(" "),
                    server.kind() == ServerKind.LOGKV ? MESSAGES + " " : "10 ");
            if (count < documents) {
                int[] next = {count};
                for (String prefix : List.of("plain:", "chat:")) {
                    repeat(
                            server,
                            connection,
                            prefix.equals("chat:")
                                    ? "JSON.SET of a new key, indexed"
                                    : "JSON.SET of a new key, not indexed",
                            PIPELINE,
                            _ -> message(prefix, ++next[0], next[0] % chats),
                            "OK");
                }
            }
        }
        server.kill();
    }

    private void vectors(Server server) throws IOException, InterruptedException {
        try (Connection connection = server.connect()) {
            load(
                    server,
                    connection,
                    "HSET of a vector, not indexed",
                    vectors,
                    i -> new String[] {"HSET", "v:" + i, "tag", "t" + i % 100, "v", vector(i)},
                    "2");
            long began = System.nanoTime();
            double before = server.cpuSeconds();
            connection.expect(
                    "OK",
                    ("FT.CREATE v SCHEMA tag TAG v VECTOR FLAT 6 TYPE FLOAT32 DISTANCE_METRIC COSINE DIM "
                                    + DIMENSIONS)
                            .split(" "));
            while (!connection.call("FT.INFO", "v").contains(" indexing 0 ")) {
                Thread.sleep(100);
            }
            finish(server, "building the index, per vector", vectors, before, began);
            for (String filter : List.of("*", "@tag:{t7}")) {
                repeat(
                        server,
                        connection,
                        "10 nearest of "
                                + Figures.number(vectors)
                                + (filter.equals("*") ? "" : ", with a tag that 1% have"),
                        1,
                        _ ->
                                new String[] {
                                    "FT.SEARCH",
                                    "v",
                                    filter + "=>[KNN 10 @v $v]",
                                    "NOCONTENT",
                                    "PARAMS",
                                    "2",
                                    "v",
                                    vector(107),
                                    "DIALECT",
                                    "2"
                                },
                        "10 v:107 ");
            }
        }
        server.kill();
    }

    private static String[] message(String prefix, int number, int chat) {
        var random = new SplittableRandom(number);
        var text = new StringBuilder();
        while (text.length() < 930) {
            text.append(Integer.toString(((int) Math.pow(50_000, random.nextDouble())) * 7919, 36))
                    .append(' ');
        }
        return new String[] {
            "JSON.SET",
            prefix + number,
            "$",
            "{\"chat\":\"c"
                    + chat
                    + "\",\"content\":\""
                    + text
                    + "\",\"role\":\"r"
                    + number % 2
                    + "\",\"tenant\":\"t"
                    + chat % 100
                    + "\",\"time\":"
                    + number
                    + "}"
        };
    }

    private static String vector(int number) {
        return Embeddings.blob(Embeddings.random(number, DIMENSIONS));
    }
}
