package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import dev.logkv.build.Effort;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.testing.TestServer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the search of an {@code HNSW} field by its codes with the exact search of a {@code FLAT}
 * one.
 */
@Tag("slow")
class VectorCodesTest {
    private static final int DIMENSIONS = 96;
    private static final int DOCUMENTS = 1300;
    private static final int QUERIES = 20;

    @RegisterExtension final TestServer server = new TestServer();

    private final Random random = new Random(Effort.seed(1));

    @ParameterizedTest
    @CsvSource({"COSINE,1", "IP,1", "L2,1", "L2,3"})
    void search_afterUpdatesAndDeletions_findsTheNearestWithExactDistances(
            String metric, int perDocument) {
        create(metric);
        IntStream.range(0, DOCUMENTS).forEach(i -> send(i, perDocument, 0));
        server.client().read(DOCUMENTS);
        awaitCodes();
        // Half of the documents move far from the center, and some go.
        IntStream.range(0, DOCUMENTS / 2).forEach(i -> send(2 * i, 1 + i % perDocument, 3));
        IntStream.range(0, DOCUMENTS / 2)
                .forEach(i -> server.client().send("DEL", "k" + (i % 100) * 7));
        server.client().read(DOCUMENTS);

        int found = 0;
        for (int i = 0; i < QUERIES; i++) {
            byte[] query = SearchModelTest.vector(vector(i % 2 * 3));
            String filter = i % 4 < 2 ? "*" : "@n:[0 500]";
            List<String> exact = search(filter + "=>[KNN 10 @flat $q AS d]", query);
            List<String> coded = search(filter + "=>[KNN 10 @coded $q AS d]", query);
            String radius = exact.getLast().substring(exact.getLast().lastIndexOf(' ') + 1);
            List<String> within =
                    search(
                            filter
                                    + " @coded:[VECTOR_RANGE "
                                    + radius
                                    + " $q]=>{$YIELD_DISTANCE_AS: d}",
                            query);
            assertThat(coded).hasSize(10);
            assertThat(exact).containsAll(within);
            found += within.size() + (int) coded.stream().filter(exact::contains).count();
        }
        assertThat(found).isGreaterThanOrEqualTo(2 * QUERIES * 10 * 99 / 100);

        server.client()
                .call(
                        Stream.concat(
                                        Stream.of("DEL"),
                                        IntStream.range(0, DOCUMENTS).mapToObj(i -> "k" + i))
                                .toArray());
        assertThat(server.entries(Layout.SCORES)).isZero();
    }

    @Test
    void search_ofAVectorTooLargeForItsCode_stillFindsIt() {
        create("L2");
        IntStream.range(0, DOCUMENTS).forEach(i -> send(i, 1, 0));
        server.client().read(DOCUMENTS);
        awaitCodes();
        float[] huge = new float[DIMENSIONS];
        Arrays.fill(huge, 1e30f);
        server.client().call("JSON.SET", "huge", "$", "{\"v\":[" + Arrays.toString(huge) + "]}");

        assertThat(search("*=>[KNN 1 @coded $q AS d]", SearchModelTest.vector(huge)))
                .containsExactly("huge 0");
    }

    private void create(String metric) {
        String space = " 6 TYPE FLOAT32 DIM " + DIMENSIONS + " DISTANCE_METRIC " + metric;
        server.expect(
                "FT.CREATE i ON JSON SCHEMA $.v[*] AS coded VECTOR HNSW"
                        + space
                        + " $.v[*] AS flat VECTOR FLAT"
                        + space
                        + " $.n AS n NUMERIC",
                "+OK");
    }

    /** Waits for the last chunk, which is that of the oldest documents. */
    private void awaitCodes() {
        long entries = 4L * DOCUMENTS + DOCUMENTS / 32 + 1;
        server.client().runUntil("PING", _ -> server.entries(Layout.SCORES) == entries);
    }

    private void send(int key, int vectors, float offset) {
        String list =
                Stream.generate(() -> Arrays.toString(vector(offset)))
                        .limit(vectors)
                        .collect(Collectors.joining(","));
        server.client()
                .send("JSON.SET", "k" + key, "$", "{\"n\":" + key + ",\"v\":[" + list + "]}");
    }

    /** Returns a vector with a common offset, and dimensions of very uneven scale. */
    private float[] vector(float offset) {
        float[] vector = new float[DIMENSIONS];
        for (int i = 0; i < DIMENSIONS; i++) {
            vector[i] = 1 + offset + (float) random.nextGaussian() * 8 / (1 + i);
        }
        return vector;
    }

    /** Returns each match with its distance. */
    private List<String> search(String query, byte[] vector) {
        String reply =
                server.client()
                        .call(
                                "FT.SEARCH",
                                "i",
                                query,
                                "RETURN",
                                1,
                                "d",
                                "PARAMS",
                                2,
                                "q",
                                vector,
                                "DIALECT",
                                2);
        return Pattern.compile("(\\w+), \\[d, ([^]]+)]")
                .matcher(reply)
                .results()
                .map(match -> match.group(1) + " " + match.group(2))
                .toList();
    }
}
