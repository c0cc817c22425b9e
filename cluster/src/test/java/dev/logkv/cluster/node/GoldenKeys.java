package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.Reply;
import dev.logkv.server.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One generation of keys in a golden server: each Redis type in its inline and its large form,
 * deadlines, a consumer group and a bucket. Never change what it writes.
 */
final class GoldenKeys {
    /** The start of the year 2200, in epoch milliseconds. */
    private static final String DEADLINE = "7258118400000";

    private static final String LONG = "n".repeat(600);
    private static final String PAGES = "0123456789".repeat(2000);

    /** Longer than a Raft entry. */
    private static final String FRAGMENTS = PAGES.repeat(250);

    private static final int LARGE = 300;
    private static final List<String> SMALL_MEMBERS = List.of("b", "a");
    private static final List<String> LARGE_MEMBERS =
            Stream.concat(IntStream.range(0, LARGE).mapToObj(i -> "member " + i), Stream.of(LONG))
                    .toList();

    private final Session session;
    private final int generation;

    GoldenKeys(Session session, int generation) {
        this.session = session;
        this.generation = generation;
    }

    /** Runs a command, and returns the leaves of its reply as text. */
    static List<String> run(Session session, Object... command) {
        return leaves(
                        session.execute(
                                Stream.of(command).map(String::valueOf).toArray(String[]::new)))
                .toList();
    }

    void write() {
        run(session, "INCR", "generations");
        run(session, "SET", key("string"), "gr\u00fcn", "PXAT", DEADLINE);
        run(session, "SET", key("pages"), PAGES);
        run(session, "SET", key(LONG), "long name");
        run(session, "SETBIT", key("sparse"), 999_999, 1);
        run(session, "SET", key("deleted"), PAGES);
        run(session, "DEL", key("deleted"));
        writeCollections("small-", SMALL_MEMBERS);
        writeCollections("large-", LARGE_MEMBERS);
        run(session, "PEXPIREAT", key("large-hash"), DEADLINE);
        String stream = key("large-stream");
        run(session, "XGROUP", "CREATE", stream, "group", 0);
        run(session, "XREADGROUP", "GROUP", "group", "reader", "COUNT", 9, "STREAMS", stream, ">");
        run(session, "XACK", stream, "group", 1, 2);
        run(session, "XCLAIM", stream, "group", "claimer", 0, 9);
        run(session, "KV.PUT", key("bucket"), "expiring", "1", "PXAT", DEADLINE);
        run(session, "KV.PUT", key("bucket"), "lasting", PAGES);
    }

    /** Asserts the type-specific content and the deadline of every key, and returns the names. */
    List<String> check() {
        expect(List.of("gr\u00fcn"), "GET", key("string"));
        expect(List.of(PAGES), "GET", key("pages"));
        expect(List.of("long name"), "GET", key(LONG));
        expect(List.of("\0".repeat(124_999) + "\1"), "GET", key("sparse"));
        checkCollections("small-", SMALL_MEMBERS);
        checkCollections("large-", LARGE_MEMBERS);
        expect(
                List.of("7", "3-0", "9-0", "claimer", "1", "reader", "6"),
                "XPENDING",
                key("large-stream"),
                "group");
        assertThat(run(session, "XINFO", "GROUPS", key("large-stream")))
                .containsSequence("last-delivered-id", "9-0", "entries-read", "9");
        assertThat(run(session, "KV.SCAN", key("bucket"), "WITHEXPIRY"))
                .containsExactly("expiring", "1", DEADLINE, "lasting", PAGES, "-1");

        List<String> names =
                Stream.concat(
                                Stream.of("string", "pages", LONG, "sparse"),
                                Stream.of("hash", "set", "zset", "list", "stream")
                                        .flatMap(type ->
                                                Stream.of("small-" + type, "large-" + type)))
                        .toList();
        for (String name : names) {
            boolean expires = name.equals("string") || name.equals("large-hash");
            expect(List.of(expires ? DEADLINE : "-1"), "PEXPIRETIME", key(name));
        }
        return names.stream().map(this::key).toList();
    }

    /** Writes what needs server layout 2 or cluster format 2, and the types that came with them. */
    void writeLayout2() {
        for (List<String> members : List.of(SMALL_MEMBERS, LARGE_MEMBERS)) {
            String hash = key("fields-" + members.size());
            members.forEach(member -> run(session, "HSET", hash, member, 1));
            run(session, "HPEXPIREAT", hash, DEADLINE, "FIELDS", 1, members.getFirst());
        }
        run(session, "PFADD", key("visitors"), "a", "b", "c");
        run(session, "GEOADD", key("places"), 13.361389, 38.115556, "Palermo");
        run(session, "SET", key("fragments"), FRAGMENTS);
    }

    /** Asserts what {@link #writeLayout2} wrote, and returns the names of its keys. */
    List<String> checkLayout2() {
        var names = new ArrayList<>(List.of(key("visitors"), key("places"), key("fragments")));
        for (List<String> members : List.of(SMALL_MEMBERS, LARGE_MEMBERS)) {
            String hash = key("fields-" + members.size());
            assertThat(run(session, "HKEYS", hash)).containsExactlyInAnyOrderElementsOf(members);
            expect(
                    List.of(DEADLINE, "-1"),
                    "HPEXPIRETIME",
                    hash,
                    "FIELDS",
                    2,
                    members.getFirst(),
                    members.getLast());
            names.add(hash);
        }
        expect(List.of("3"), "PFCOUNT", key("visitors"));
        expect(List.of("sqc8b49rny0"), "GEOHASH", key("places"), "Palermo");
        assertThat(run(session, "GET", key("fragments")).equals(List.of(FRAGMENTS))).isTrue();
        return names;
    }

    /** Writes what needs server layout 3 or cluster format 3: an inline and a paged document. */
    void writeDocuments() {
        run(session, "JSON.SET", key("small-document"), "$", document("gr\u00fcn"));
        run(session, "JSON.SET", key("large-document"), "$", document(PAGES));
        run(session, "JSON.ARRAPPEND", key("large-document"), "$.items", 7);
        run(session, "PEXPIREAT", key("large-document"), DEADLINE);
    }

    /** Asserts what {@link #writeDocuments} wrote, and returns the names of its keys. */
    List<String> checkDocuments() {
        expect(List.of(document("gr\u00fcn")), "JSON.GET", key("small-document"));
        String appended = document(PAGES).replace("null]", "null,7]");
        expect(List.of(appended), "JSON.GET", key("large-document"));
        expect(List.of("[1.5]"), "JSON.GET", key("large-document"), "$.items[0]");
        expect(List.of(DEADLINE), "PEXPIRETIME", key("large-document"));
        return List.of(key("small-document"), key("large-document"));
    }

    private static String document(String text) {
        return "{\"text\":\"" + text + "\",\"items\":[1.5,{\"a\":true},null]}";
    }

    private void writeCollections(String form, List<String> members) {
        for (int i = 0; i < members.size(); i++) {
            String member = members.get(i);
            run(session, "HSET", key(form + "hash"), member, i);
            run(session, "SADD", key(form + "set"), member);
            run(session, "ZADD", key(form + "zset"), i - 1.5, member);
            run(session, "RPUSH", key(form + "list"), member);
            run(session, "XADD", key(form + "stream"), i + 1, "field", member);
        }
    }

    private void checkCollections(String form, List<String> members) {
        List<Integer> indexes = IntStream.range(0, members.size()).boxed().toList();
        List<String> fields = run(session, "HGETALL", key(form + "hash"));
        assertThat(fields).hasSize(2 * members.size());
        assertThat(indexes.stream().map(i -> fields.get(2 * i) + "=" + fields.get(2 * i + 1)))
                .hasSameElementsAs(indexes.stream().map(i -> members.get(i) + "=" + i).toList());
        assertThat(run(session, "SMEMBERS", key(form + "set")))
                .containsExactlyInAnyOrderElementsOf(members);
        List<String> scored =
                indexes.stream().flatMap(i -> Stream.of(members.get(i), "" + (i - 1.5))).toList();
        expect(scored, "ZRANGE", key(form + "zset"), 0, -1, "WITHSCORES");
        expect(List.of("-0.5"), "ZSCORE", key(form + "zset"), members.get(1));
        expect(members, "LRANGE", key(form + "list"), 0, -1);
        List<String> entries =
                indexes.stream()
                        .flatMap(i -> Stream.of((i + 1) + "-0", "field", members.get(i)))
                        .toList();
        expect(entries, "XRANGE", key(form + "stream"), "-", "+");
    }

    private void expect(List<String> reply, Object... command) {
        assertThat(run(session, command)).as("%s %s", command[0], command[1]).isEqualTo(reply);
    }

    private String key(String name) {
        return name + "." + generation;
    }

    private static Stream<String> leaves(Reply reply) {
        return switch (reply) {
            case Reply.Array array -> array.elements().stream().flatMap(GoldenKeys::leaves);
            case Reply.Bulk bulk -> Stream.of(bulk.text());
            case Reply.Int number -> Stream.of(Long.toString(number.value()));
            case Reply.Status status -> Stream.of(status.text());
            case Reply.Failure failure -> Stream.of(failure.message());
            case Reply.Nil _ -> Stream.of("nil");
        };
    }
}
