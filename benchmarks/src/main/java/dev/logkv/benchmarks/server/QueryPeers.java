package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.VectorUtil;

/**
 * The rows of {@link Queries} in SQLite with FTS5, and in Lucene with its default HNSW graph. Both
 * run in this process, so their times have no protocol. Each loads its data in one transaction.
 *
 * @param cells receives the name of a row, and its cell
 */
record QueryPeers(Path directory, BiConsumer<String, String> cells) {
    static final String LOADING = "loading a package";
    static final String FACETS = "the packages' counts by a sortable tag";
    static final String WRITING = "writing a vector";

    /** The queries for words, by the names of their rows. */
    static final SortedMap<String, String> TEXTS =
            Collections.unmodifiableSortedMap(
                    new TreeMap<>(
                            Map.of(
                                    "the best 10 packages for a common word", "library",
                                    "the best 10 packages for a rare word", "spreadsheet",
                                    "the best 10 packages for six alternatives",
                                            "python|image|server|data|font|game")));

    private interface Work {
        void run() throws IOException, SQLException;
    }

    static String firstTen(int documents) {
        return "the first 10 by a number among " + Figures.number(documents);
    }

    static String countOfAll(int documents) {
        return "the count of all among " + Figures.number(documents);
    }

    static String nearest(int vectors) {
        return "10 nearest of " + Figures.number(vectors);
    }

    void pages(int count) {
        try (java.sql.Connection db = open("pages" + count);
                Statement sql = db.createStatement()) {
            sql.execute("CREATE TABLE orders (id INTEGER PRIMARY KEY, time REAL)");
            sql.execute("CREATE INDEX by_time ON orders (time)");
            sql.execute(
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
                            + count
                            + ") INSERT INTO orders SELECT i, i FROM n");
            query(firstTen(count), sql, "SELECT * FROM orders ORDER BY time DESC LIMIT 10");
            query(countOfAll(count), sql, "SELECT count(*) FROM orders");
        } catch (IOException | SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    void packages(List<DebianPackage> all) throws IOException {
        try (java.sql.Connection db = open("packages");
                Statement sql = db.createStatement()) {
            sql.execute(
                    "CREATE TABLE p (name TEXT, section TEXT, size REAL, description TEXT, details TEXT)");
            for (String column : List.of("name", "section", "size")) {
                sql.execute("CREATE INDEX by_" + column + " ON p (" + column + ")");
            }
            sql.execute(
                    "CREATE VIRTUAL TABLE words USING fts5 (description, details, content=p, tokenize=porter)");
            cells.accept(LOADING, Figures.number(cpuMicros(() -> load(db, sql, all)) / all.size()));
            query(FACETS, sql, "SELECT section, count(*) FROM p GROUP BY section");
            for (Map.Entry<String, String> text : TEXTS.entrySet()) {
                query(
                        text.getKey(),
                        sql,
                        "SELECT * FROM words WHERE words MATCH '"
                                + text.getValue().replace("|", " OR ")
                                + "' ORDER BY bm25(words, 5, 1) LIMIT 10");
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    void vectors(int count) throws IOException {
        try (FSDirectory files = FSDirectory.open(directory.resolve("vectors"))) {
            cells.accept(WRITING, Figures.number(cpuMicros(() -> index(files, count)) / count));
            try (DirectoryReader reader = DirectoryReader.open(files)) {
                var searcher = new IndexSearcher(reader);
                var random = new SplittableRandom(1);
                // With only 10 candidates, a graph misses many of the nearest.
                repeat(
                        nearest(count),
                        () ->
                                searcher.search(
                                        new KnnFloatVectorQuery(
                                                "v", unit(count + random.nextInt(count)), 100),
                                        10));
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    private static void load(java.sql.Connection db, Statement sql, List<DebianPackage> all)
            throws SQLException {
        sql.execute("BEGIN");
        try (PreparedStatement insert =
                db.prepareStatement("INSERT INTO p VALUES (?, ?, ?, ?, ?)")) {
            for (DebianPackage each : all) {
                List<Object> values =
                        List.of(
                                each.name(),
                                each.section(),
                                each.size(),
                                each.description(),
                                each.details());
                for (int i = 0; i < values.size(); i++) {
                    insert.setObject(i + 1, values.get(i));
                }
                insert.executeUpdate();
            }
        }
        sql.execute("INSERT INTO words (words) VALUES ('rebuild')");
        sql.execute("COMMIT");
    }

    private static void index(FSDirectory files, int count) throws IOException {
        try (var writer = new IndexWriter(files, new IndexWriterConfig())) {
            for (int i = 0; i < count; i++) {
                writer.addDocument(
                        List.of(
                                new KnnFloatVectorField(
                                        "v", unit(i), VectorSimilarityFunction.DOT_PRODUCT)));
            }
        }
    }

    private static float[] unit(int number) {
        return VectorUtil.l2normalize(Embeddings.clustered(number, Queries.DIMENSIONS));
    }

    private java.sql.Connection open(String name) throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + directory.resolve(name));
    }

    private void query(String name, Statement sql, String text) throws IOException, SQLException {
        repeat(
                name,
                () -> {
                    try (ResultSet rows = sql.executeQuery(text)) {
                        while (rows.next()) {
                            var _ = rows.getString(1);
                        }
                    }
                });
    }

    /** Adds the mean of a second's runs, after as many that are discarded. */
    private void repeat(String name, Work work) throws IOException, SQLException {
        int[] count = {0};
        Work second =
                () -> {
                    count[0] = 0;
                    for (long began = System.nanoTime();
                            System.nanoTime() - began < 1e9;
                            count[0]++) {
                        work.run();
                    }
                };
        second.run();
        cells.accept(name, Figures.number(cpuMicros(second) / count[0]));
    }

    private static double cpuMicros(Work work) throws IOException, SQLException {
        Supplier<Duration> used =
                () -> ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        Duration before = used.get();
        work.run();
        return used.get().minus(before).toNanos() / 1e3;
    }
}
