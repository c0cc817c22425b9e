package dev.logkv.cluster.node;

import static dev.logkv.cluster.node.GoldenKeys.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.Session;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The search indexes of a golden server: one on hashes and one on JSON documents, with every kind
 * of field. Never change what it writes.
 */
final class GoldenIndexes {
    /** The number of keys that each of the two generations adds to each index. */
    static final int KEYS = 600;

    private static final List<String> COLORS = List.of("Red", "green", "blue");

    /** Every key whose number this divides is deleted again. */
    private static final int DELETED = 50;

    private GoldenIndexes() {}

    static void create(Session session) {
        runLine(
                session,
                "FT.CREATE hashes ON HASH PREFIX 1 h: SCHEMA color TAG SORTABLE"
                        + " price NUMERIC SORTABLE title TEXT WEIGHT 5"
                        + " v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
        runLine(
                session,
                "FT.CREATE documents ON JSON PREFIX 1 d: SCHEMA $.color AS color TAG"
                        + " $.price AS price NUMERIC $.title AS title TEXT"
                        + " $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
        for (String add :
                List.of("hashes SCHEMA ADD note", "documents SCHEMA ADD $.note AS note")) {
            runLine(session, "FT.ALTER " + add + " TAG INDEXMISSING");
        }
    }

    /** Writes generation 0 or 1. */
    static void write(Session session, int generation) {
        for (int i = generation * KEYS; i < (generation + 1) * KEYS; i++) {
            String color = COLORS.get(i % COLORS.size());
            String title = i % 7 == 0 ? "the running dogs" : "a sleeping cat";
            run(session, "HSET", "h:" + i, "color", color, "price", i, "title", title);
            run(session, "HSET", "h:" + i, "v", vector(i));
            String document = "{\"color\":\"%s\",\"price\":%s,\"title\":\"%s\",\"v\":[%s]}";
            run(
                    session,
                    "JSON.SET",
                    "d:" + i,
                    "$",
                    String.format(Locale.ROOT, document, color, i, title, number(i)));
            if (i % DELETED == 0) {
                run(session, "DEL", "h:" + i);
                run(session, "DEL", "d:" + i);
            }
        }
    }

    /** Asserts what both generations wrote, and that a write changes the results. */
    static void check(Session session) {
        for (String index : List.of("hashes", "documents")) {
            String prefix = index.charAt(0) + ":";
            assertCount(session, index, "*", _ -> true);
            assertCount(session, index, "@color:{red}", i -> i % COLORS.size() == 0);
            assertCount(session, index, "@price:[100 (700]", i -> i >= 100 && i < 700);
            assertCount(session, index, "run dog", i -> i % 7 == 0);
            assertCount(session, index, "\"sleeping cat\"", i -> i % 7 != 0);
            assertCount(session, index, "ismissing(@note)", _ -> true);
            assertThat(nearest(session, index, 777)).containsExactly("1", prefix + 777);
            assertThat(runLine(session, "FT.SEARCH " + index + " * SORTBY price DESC NOCONTENT"))
                    .element(1)
                    .isEqualTo(prefix + (2 * KEYS - 1));

            run(session, "DEL", prefix + 777);
            assertCount(session, index, "run dog", i -> i % 7 == 0 && i != 777);
            assertThat(nearest(session, index, 777).get(1)).isIn(prefix + 776, prefix + 778);
        }
    }

    private static void assertCount(
            Session session, String index, String query, IntPredicate matches) {
        long count =
                IntStream.range(0, 2 * KEYS).filter(i -> i % DELETED != 0).filter(matches).count();
        assertThat(run(session, "FT.SEARCH", index, query, "LIMIT", 0, 0, "DIALECT", 2))
                .as("%s in %s", query, index)
                .containsExactly("" + count);
    }

    private static List<String> nearest(Session session, String index, int i) {
        String query = "*=>[KNN 1 @v $v]";
        return run(
                session,
                "FT.SEARCH",
                index,
                query,
                "NOCONTENT",
                "PARAMS",
                2,
                "v",
                vector(i),
                "DIALECT",
                2);
    }

    /** Returns the bytes of a little-endian float that are all ASCII, and grow with {@code i}. */
    private static String vector(int i) {
        return "\0" + (char) (i % 128) + (char) (i / 128) + "A";
    }

    /** Returns the float of {@link #vector}. */
    private static float number(int i) {
        return Float.intBitsToFloat('A' << 24 | i / 128 << 16 | i % 128 << 8);
    }

    private static List<String> runLine(Session session, String command) {
        return run(session, (Object[]) command.split(" ", -1));
    }
}
