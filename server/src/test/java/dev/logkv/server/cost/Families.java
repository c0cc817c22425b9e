package dev.logkv.server.cost;

import static dev.logkv.server.cost.Shape.NUMBER_BYTES;
import static dev.logkv.server.cost.Thresholds.BUFFERED_REPLY_BYTES;
import static dev.logkv.server.cost.Thresholds.CHUNK_BYTES;
import static dev.logkv.server.cost.Thresholds.CHUNK_LINKS;
import static dev.logkv.server.cost.Thresholds.DIVISION_KEYS;
import static dev.logkv.server.cost.Thresholds.INLINE_BYTES;
import static dev.logkv.server.cost.Thresholds.INLINE_MEMBERS;
import static dev.logkv.server.cost.Thresholds.NODE_BYTES;
import static dev.logkv.server.cost.Thresholds.NODE_ENTRIES;
import static dev.logkv.server.cost.Thresholds.ORDERED_BYTES;
import static dev.logkv.server.cost.Thresholds.PAGE_BYTES;
import static dev.logkv.server.cost.Thresholds.PURGED_ENTRIES;
import static dev.logkv.server.cost.Thresholds.SHORTENED_BYTES;
import static dev.logkv.server.cost.Thresholds.SORTED_INTEGERS;
import static dev.logkv.server.cost.Thresholds.TREELESS_STEPS;

import dev.logkv.server.connection.Limits;
import dev.logkv.server.cost.Family.Pipelined;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;

/** Chooses the values of each type: a small one, both sides of each threshold, and a large one. */
final class Families {
    private static final long MEMORY_BYTES = 256 << 20;

    /** The least that a server accepts. Replies and commands then count as large much earlier. */
    private static final long SCARCE_MEMORY_BYTES = 4 << 20;

    private static final int SMALL = 10;
    private static final int LARGE = 1_200;

    /** The length of a long pipeline: more than the 64 requests that a lane looks up together. */
    private static final int LONG = 100;

    /** The length of a pipeline that needs several turns, even if its requests are short. */
    private static final int SEVERAL_TURNS = 700;

    /** The size of a collection that is not inline, and outlasts a long pipeline of removals. */
    private static final int MEDIUM = 200;

    /** The length of a member that makes a collection reach its limit of bytes first. */
    private static final int WIDE = 30;

    private Families() {}

    static List<Family> all() {
        return List.of(
                strings(),
                counters(),
                sketches(),
                hashes(),
                lists(),
                sets(),
                integerSets(),
                sortedSets(),
                equalScores(),
                ranks(),
                places(),
                streams(),
                deletedConsumers(),
                documents(),
                keys(),
                buckets(),
                largeReplies(),
                largeCommands());
    }

    private static Family strings() {
        List<Shape> shapes = new ArrayList<>(List.of(string(SMALL)));
        shapes.addAll(around(PAGE_BYTES, Families::string));
        shapes.add(string(200_000));
        List<Pipelined> pipelined =
                List.of(
                        new Pipelined(string(SMALL), LONG, false),
                        new Pipelined(string(30_000), 2 * LONG, true));
        return new Family("strings", MEMORY_BYTES, shapes, pipelined);
    }

    private static Family counters() {
        Shape counter = shape("a counter", 1, 0, 0, "SET key n");
        // Writes to one key merge within a round, so more of them would count only the rounds.
        List<Pipelined> pipelined =
                List.of(
                        new Pipelined(counter, SEVERAL_TURNS, false),
                        new Pipelined(counter, LONG, true));
        return new Family("counters", MEMORY_BYTES, List.of(counter), pipelined);
    }

    /** A sketch becomes dense at about 1,700 elements, depending on their hashes. */
    private static Family sketches() {
        IntFunction<Shape> sketch =
                size -> shape(count(size, "elements"), size, 0, 0, "PFADD key member");
        Shape dense = sketch.apply(2_000);
        return new Family(
                "hyperloglogs",
                MEMORY_BYTES,
                List.of(sketch.apply(SMALL), sketch.apply(1_500), dense),
                List.of(
                        new Pipelined(sketch.apply(SMALL), LONG, false),
                        new Pipelined(dense, LONG, true)));
    }

    private static Family hashes() {
        // An inline member has a byte for the length of its name, and one for that of its value.
        int unorderedMax = INLINE_BYTES / (2 + NUMBER_BYTES + ORDERED_BYTES + 1);
        // This hash exceeds the limit of bytes, and has no counter, so no value has changed yet.
        Shape unchanged =
                shape(
                        "120 unchanged fields of 15 digits",
                        120,
                        0,
                        15,
                        "HSET key member 100000000000000");
        List<Shape> shapes = new ArrayList<>(List.of(hash(120, 58), unchanged));
        shapes.addAll(around(INLINE_MEMBERS, size -> hash(size, ORDERED_BYTES)));
        shapes.addAll(around(unorderedMax, size -> hash(size, ORDERED_BYTES + 1)));
        return family("hashes", size -> hash(size, 8), shapes);
    }

    private static Family lists() {
        int chunk = CHUNK_BYTES / (1 + WIDE);
        IntFunction<Shape> list = size -> list(size, WIDE);
        List<Shape> shapes = new ArrayList<>(around(chunk, list));
        shapes.addAll(around(2 * chunk, list)); // the tree gets its first node
        shapes.addAll(around((1 + CHUNK_LINKS) * chunk, list)); // and a second level
        shapes.add(list(SMALL, CHUNK_BYTES + 1));
        return family("lists", list, shapes);
    }

    private static Family sets() {
        IntFunction<Shape> set = size -> members(size, 8, "SADD key member");
        List<Shape> shapes = new ArrayList<>(around(INLINE_MEMBERS, set));
        shapes.addAll(
                around(INLINE_BYTES / (2 + WIDE), size -> members(size, WIDE, "SADD key member")));
        return family("sets", set, shapes);
    }

    private static Family integerSets() {
        IntFunction<Shape> set =
                size -> shape(count(size, "integers"), size, 0, 0, "SADD key member");
        List<Shape> shapes = new ArrayList<>(around(INLINE_MEMBERS, set));
        shapes.addAll(around(SORTED_INTEGERS, set));
        return new Family("sets of integers", MEMORY_BYTES, shapes, List.of());
    }

    private static Family sortedSets() {
        int wideMax = INLINE_BYTES / (2 + WIDE + Double.BYTES);
        List<Shape> shapes = new ArrayList<>(around(INLINE_MEMBERS, Families::sortedSet));
        shapes.addAll(around(wideMax, size -> members(size, WIDE, "ZADD key n member")));
        return family("sorted sets", Families::sortedSet, shapes);
    }

    private static Family equalScores() {
        IntFunction<Shape> set = size -> members(size, 6, "ZADD key 0 member");
        return family("sorted sets with equal scores", set, around(INLINE_MEMBERS, set));
    }

    private static Family ranks() {
        List<Shape> shapes = new ArrayList<>(List.of(sortedSet(SMALL), sortedSet(500)));
        // At this size, the member in the middle is one step too far from either end.
        shapes.add(sortedSet(2 * TREELESS_STEPS + 2));
        shapes.addAll(around(DIVISION_KEYS, Families::sortedSet));
        shapes.add(sortedSet(12_000));
        List<Pipelined> pipelined = List.of(new Pipelined(sortedSet(5_000), LONG, true));
        return new Family("ranks", MEMORY_BYTES, shapes, pipelined);
    }

    /** The places are in a row, about 11 meters apart. */
    private static Family places() {
        IntFunction<Shape> places =
                size -> shape(count(size, "places"), size, 6, 0, "GEOADD key 0 nE-4 member");
        return family("places", places, around(INLINE_MEMBERS, places));
    }

    private static Family streams() {
        IntFunction<Shape> stream = size -> stream(size, 8);
        List<Shape> shapes = new ArrayList<>(around(NODE_ENTRIES, stream));
        shapes.add(stream(SMALL, NODE_BYTES / SMALL * 9 / 10));
        shapes.add(stream(SMALL, NODE_BYTES / SMALL * 12 / 10));
        return family("streams", stream, shapes);
    }

    private static Family deletedConsumers() {
        List<Shape> shapes = new ArrayList<>(around(PURGED_ENTRIES, size -> stream(size, 8)));
        shapes.addFirst(stream(SMALL, 8));
        shapes.addLast(stream(LARGE, 8));
        return new Family("deleted consumers", MEMORY_BYTES, shapes, List.of());
    }

    /** A document is an array of a number, a boolean, a string, an array, an object and a text. */
    private static Family documents() {
        String fill = "JSON.SET key $ [100,true,\"s\",[1,2],{\"a\":1},\"value\"]";
        // The digits vary, so that a shift changes each of its pages.
        IntFunction<Shape> document =
                bytes -> {
                    String text = "0123456789".repeat(bytes / 10 + 1).substring(0, bytes);
                    return new Shape(
                            count(bytes, "bytes") + " of text", 1, "", text, fill, List.of());
                };
        return new Family(
                "documents",
                MEMORY_BYTES,
                List.of(
                        document.apply(SMALL),
                        document.apply(PAGE_BYTES),
                        document.apply(1_000_000)),
                List.of(new Pipelined(document.apply(SMALL), LONG, false)));
    }

    /** The members are keys, and so is {@code key}. */
    private static Family keys() {
        IntFunction<Shape> keys = size -> keys(count(size, "keys"), size, 8);
        IntFunction<Shape> named =
                bytes -> keys(count(SMALL, "keys") + " of " + count(bytes, "bytes"), SMALL, bytes);
        return family("keys", keys, around(SHORTENED_BYTES - 1, named));
    }

    private static Family buckets() {
        IntFunction<Shape> bucket =
                size -> shape(count(size, "entries"), size, 8, 8, "KV.PUT key member value");
        return family("buckets", bucket, List.of());
    }

    private static Family largeReplies() {
        int framing = ("$" + BUFFERED_REPLY_BYTES + "\r\n\r\n").length();
        List<Shape> shapes = around(BUFFERED_REPLY_BYTES - framing, Families::string);
        return new Family("large replies", SCARCE_MEMORY_BYTES, shapes, List.of());
    }

    /** The sizes are a fifth away from the limit, which also counts the overhead of each write. */
    private static Family largeCommands() {
        int fieldsMax = Limits.of(1, SCARCE_MEMORY_BYTES, 0, 0).commandBytesMax() / 1_000;
        List<Shape> shapes =
                List.of(hash(fieldsMax * 4 / 5, 1_000), hash(fieldsMax * 6 / 5, 1_000));
        return new Family("large commands", SCARCE_MEMORY_BYTES, shapes, List.of());
    }

    /** Adds the small and the large collection, and the usual pipelines. */
    private static Family family(String name, IntFunction<Shape> ofSize, List<Shape> thresholds) {
        List<Shape> shapes = new ArrayList<>(thresholds);
        shapes.addFirst(ofSize.apply(SMALL));
        shapes.addLast(ofSize.apply(LARGE));
        List<Pipelined> pipelined =
                List.of(
                        new Pipelined(ofSize.apply(SMALL), LONG, false),
                        new Pipelined(ofSize.apply(MEDIUM), LONG, true));
        return new Family(name, MEMORY_BYTES, shapes, pipelined);
    }

    private static List<Shape> around(int sizeMax, IntFunction<Shape> ofSize) {
        return List.of(ofSize.apply(sizeMax), ofSize.apply(sizeMax + 1));
    }

    private static Shape string(int bytes) {
        return shape(count(bytes, "bytes"), 1, 0, bytes, "SET key value");
    }

    /** The field in the middle is a counter, and the other fields have values of that length. */
    private static Shape hash(int size, int valueBytes) {
        String name = count(size, "fields") + " of " + count(valueBytes, "bytes");
        return shape(name, size, 0, valueBytes, "HSET key member value", "HSET key middle 1");
    }

    private static Shape list(int size, int bytes) {
        String name = count(size, "elements") + " of " + count(bytes, "bytes");
        return shape(name, size, bytes, 0, "RPUSH key member");
    }

    private static Shape sortedSet(int size) {
        return members(size, 6, "ZADD key n member");
    }

    private static Shape members(int size, int bytes, String fill) {
        return shape(count(size, "members") + " of " + count(bytes, "bytes"), size, bytes, 0, fill);
    }

    /** All entries are pending in the group {@code busy}, and none is delivered in {@code idle}. */
    private static Shape stream(int size, int valueBytes) {
        return shape(
                count(size, "entries") + " of " + count(valueBytes, "bytes"),
                size,
                0,
                valueBytes,
                "XADD key member f value",
                "XGROUP CREATE key idle 0",
                "XGROUP CREATE key busy 0",
                "XREADGROUP GROUP busy alice STREAMS key >");
    }

    private static Shape keys(String name, int size, int nameBytes) {
        return shape(name, size, nameBytes, 8, "SET member value", "SET key value");
    }

    /**
     * @param memberBytes the length of a member's name; 0 for a plain number
     */
    private static Shape shape(
            String name, int size, int memberBytes, int valueBytes, String fill, String... finish) {
        String prefix = "m".repeat(Math.max(0, memberBytes - NUMBER_BYTES));
        return new Shape(name, size, prefix, "v".repeat(valueBytes), fill, List.of(finish));
    }

    private static String count(int number, String unit) {
        return String.format(Locale.ROOT, "%,d %s", number, unit);
    }
}
