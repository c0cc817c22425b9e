package dev.logkv.server.conformance;

import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Builds one request at a time from random arguments. They come from small pools, so that requests
 * meet each other's keys and members.
 */
final class Arguments {
    static final List<String> DATABASES = List.of("0", "1", "15");

    /** In the year 2100, so that no key expires during a run. */
    static final long FAR_SECONDS = 4_102_444_800L;

    /** Longer than the part of a name that LogKV keeps in the store's keys. */
    private static final String LONG_PREFIX = "p".repeat(505);

    private static final List<String> FAMILIES = words("string hash list set zset stream");
    private static final List<String> ODD_NAMES =
            List.of("", "\0", "\0\0", "a\0", "\377", "\377\377", "\200", "a b\r\n", "{a}b", "*");
    private static final List<String> EDGE_INTEGERS =
            words(
                    """
                    0 -1 2147483647 2147483648 -2147483648 -2147483649 4294967296 9007199254740993
                    4611686018427387904 9223372036854775 9223372036854776 9223372036854775806
                    9223372036854775807 -9223372036854775807 -9223372036854775808\
                    """);
    private static final List<String> EDGE_FLOATS =
            words(
                    """
                    inf -inf +inf Infinity -0 0.0 -0.0 .5 5. +1 01 1e3 1E-3 0x10 0x1p-2 0.1 0.2 1e17
                    1e-5 1e22 123456789.123456789 1.7976931348623157e308 -1e308 4.9e-324 1e-310\
                    """);
    private static final List<String> EDGE_IDS =
            words(
                    """
                    0 0 0-0 0-1 - + $ > 1- 1-* 01-+1 18446744073709551615 18446744073709551616
                    5-18446744073709551615 18446744073709551615-18446744073709551615\
                    """);
    private static final List<String> MALFORMED =
            List.of(
                    "",
                    " ",
                    " 1",
                    "1 ",
                    "-",
                    "+",
                    ".",
                    "e",
                    "1e",
                    "1f",
                    "nan",
                    "1e400",
                    "1e-400",
                    "1e5000",
                    "9223372036854775808",
                    "-9223372036854775809",
                    "(",
                    "(1",
                    "[a",
                    "x");
    private static final List<String> KEYWORDS =
            words("NX XX GT GET EX COUNT LIMIT MATCH REV WITHSCORES WITHVALUES LEFT MIN BYSCORE");
    private static final List<String> PATTERNS =
            words(
                    """
                    * **0 ? ?? 1* *1 *1* s* s*t? [hl]* [^s]* [a-c] [z-a]* *[0-2] \\* p*p? p*[ab] [ [^
                    [] [a-]* [\\]a]* a\\ *a*b* [\200-\377]*\
                    """);

    /** A string and a list, as {@code DUMP} serializes them. */
    private static final List<String> PAYLOADS =
            List.of(
                    "000568656c6c6f0a006372df766534200a",
                    "1201020c0c00000002000101816202ff0a00f2fe24002bb1131c");

    /** Those of the strings A and B, also in upper case, and two malformed ones. */
    private static final List<String> DIGESTS =
            words(
                    "d0d496e05c553485 74d3766ca02423f3 D0D496E05C553485 74D3766CA02423F3 not-hexadecimal! 0");

    private final Random random;
    private List<String> request = new ArrayList<>();
    private String family = "string";
    private int lastKey;
    private int keyCount;
    private int oddPercent;
    private int memberCount = 1;

    /** The milliseconds of the latest id that was drawn for a new entry of a stream. */
    private int streamMillis = 1;

    Arguments(Random random) {
        this.random = random;
    }

    /** Changes the pools, so that some phases have only small collections or only short names. */
    void vary() {
        oddPercent = pick(List.of(0, 0, 2, 10, 50));
        memberCount = pick(List.of(8, 40, 200, 200, 600));
    }

    Request build(Template template) {
        request = new ArrayList<>();
        lastKey = 0;
        keyCount = 0;
        template.expand(this);
        return new Request(request);
    }

    /** Returns a variant of the last request that is probably invalid. Keys stay in their place. */
    Request mutate() {
        int afterKeys = random.nextInt(Math.min(lastKey + 1, request.size()), request.size() + 1);
        switch (random.nextInt(5)) {
            case 0 -> request.subList(random.nextInt(request.size()) + 1, request.size()).clear();
            case 1 -> request.add(afterKeys, junk());
            case 2 -> request.addAll(List.copyOf(request.subList(afterKeys, request.size())));
            default -> {
                int index = keyCount > 0 && chance(20) ? request.indexOf("" + keyCount) : afterKeys;
                if (index > 0 && index < request.size()) {
                    request.set(index, junk());
                }
            }
        }
        return new Request(request);
    }

    void add(String word) {
        boolean isPlaceholder = Character.isLowerCase(word.charAt(0));
        request.add(isPlaceholder ? draw(word) : chance(5) ? lowerCase(word) : word);
    }

    /** After {@code numkeys}, braces repeat that many times. */
    int repetitions(char bracket) {
        return switch (bracket) {
            case '[' -> random.nextInt(2);
            case '{' -> keyCount > 0 ? keyCount : random.nextInt(1, 4);
            case '(' -> random.nextInt(1, chance(30) ? 2 * memberCount : 20);
            default -> 1;
        };
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private String draw(String placeholder) {
        return switch (placeholder) {
            case "string", "hash", "list", "set", "zset", "stream" ->
                    key(chance(2) ? pick(FAMILIES) : placeholder);
            case "key" -> key(chance(50) ? pick(FAMILIES) : family);
            case "peer" -> key(chance(5) ? pick(FAMILIES) : family);
            case "text", "lexical", "sketch", "geo", "border", "distances" ->
                    place(placeholder + random.nextInt(3));
            case "numkeys" -> Integer.toString(keyCount = random.nextInt(1, 4));
            case "db" -> pick(DATABASES);
            case "member" -> member();
            case "value" -> value();
            case "digest" -> pick(DIGESTS);
            case "payload" -> Text.of(HexFormat.of().parseHex(pick(PAYLOADS)));
            case "element" -> letters(random.nextInt(20), 256);
            case "bits" ->
                    pick(words("i u")) + (chance(50) ? between(1, 64) : pick(words("1 4 8 63 64")));
            case "slot" -> (chance(30) ? "#" : "") + draw("offset");
            case "operand" ->
                    chance(50)
                            ? draw("integer")
                            : "" + (random.nextLong() >> random.nextInt(1, 64));
            case "longitude" -> "" + Math.IEEEremainder(pick(List.of(0, 13, 180)) + scatter(), 360);
            case "latitude" -> "" + (pick(List.of(0, 48, -67)) + scatter());
            case "length" -> "" + Math.abs(50 * scatter());
            case "unit" -> pick(words("m km km KM mi ft"));
            case "letters" -> letters(random.nextInt(30), 3);
            case "integer" -> chance(10) ? pick(EDGE_INTEGERS) : between(-20, 20);
            case "float" -> chance(20) ? pick(EDGE_FLOATS) : decimal();
            case "score" -> chance(5) ? pick(EDGE_FLOATS) : chance(80) ? between(-5, 5) : decimal();
            case "bound" -> (chance(30) ? "(" : "") + (chance(30) ? infinity() : draw("score"));
            case "lexbound" -> chance(30) ? pick(words("- +")) : pick(words("[ (")) + member();
            case "index" -> chance(3) ? pick(EDGE_INTEGERS) : (chance(40) ? "-" : "") + size();
            case "count" -> chance(3) ? pick(EDGE_INTEGERS) : chance(10) ? "0" : size();
            case "page" -> pick(words("1 3 10 100 10000"));
            case "offset" -> chance(3) ? pick(EDGE_INTEGERS) : offset();
            case "position" -> (chance(40) ? "-" : "") + draw("offset");
            case "relative" -> chance(10) ? pick(EDGE_INTEGERS) : between(1, 4) + "00000000";
            case "seconds" -> chance(10) ? draw("integer") : "" + (FAR_SECONDS + random.nextInt(3));
            case "millis" -> chance(10) ? draw("integer") : FAR_SECONDS + between(498, 502);
            case "timeout" -> chance(20) ? draw("float") : pick(words("0 1 0.01"));
            case "newid" ->
                    (streamMillis += random.nextInt(2)) + pick(words("-* -* -* -* -* -0 -1"));
            case "id" -> chance(3) ? pick(EDGE_IDS) : recentId();
            case "from" -> chance(50) ? "-" : (chance(30) ? "(" : "") + draw("id");
            case "to" -> chance(50) ? "+" : (chance(30) ? "(" : "") + draw("id");
            case "name" ->
                    pick(words("a a a b STREAMS"))
                            + (chance(oddPercent) ? LONG_PREFIX.repeat(2) : "");
            case "undelivered" -> ">";
            case "idle" -> pick(words("0 0 0 -1 100000000"));
            case "pattern" -> pick(PATTERNS);
            case "type" -> chance(90) ? pick(FAMILIES) : pick(words("HASH none x"));
            case "lookup" -> pick(words("# nosort string* string*x hash*->1 hash0->* hash*-> *"));
            default -> throw new IllegalArgumentException("unknown placeholder " + placeholder);
        };
    }

    private String key(String keyFamily) {
        family = keyFamily;
        if (!chance(oddPercent)) {
            return place(family + random.nextInt(3));
        }
        String odd = chance(50) ? LONG_PREFIX + "/" + family + "/1" : family + "\0\377{\r\n}";
        return place(chance(5) ? "" : odd);
    }

    private String place(String key) {
        lastKey = request.size();
        return key;
    }

    private String member() {
        if (!chance(oddPercent)) {
            return Integer.toString(random.nextInt(chance(30) ? 4 : memberCount));
        }
        return chance(40)
                ? pick(ODD_NAMES)
                : LONG_PREFIX.substring(pick(List.of(0, 0, 0, 26, 440)))
                        + "p".repeat(pick(List.of(0, 5, 6, 100)))
                        + letters(random.nextInt(3), 2);
    }

    private String value() {
        if (chance(oddPercent)) {
            return letters(pick(List.of(64, 65, 1000, 8191, 8192, 8193, 16_384, 20_000)), 256);
        }
        return chance(50) ? member() : letters(random.nextInt(12), 26);
    }

    private String recentId() {
        int millis = Math.max(0, streamMillis + 1 - random.nextInt(chance(70) ? 12 : 100));
        return millis + pick(List.of("", "-0", "-0", "-1"));
    }

    private String junk() {
        return pick(pick(List.of(EDGE_INTEGERS, EDGE_FLOATS, MALFORMED, MALFORMED, KEYWORDS)));
    }

    private String decimal() {
        return chance(50)
                ? between(-9, 9) + "." + between(0, 99)
                : Double.toString(random.nextGaussian() * Math.pow(10, random.nextInt(-8, 20)));
    }

    /** Degrees, from the size of a house to that of a country. */
    private double scatter() {
        return random.nextDouble(-5, 5) * pick(List.of(1e-4, 0.05, 1.0, 1.0));
    }

    private String infinity() {
        return pick(words("-inf +inf"));
    }

    private String size() {
        return chance(70) ? between(0, 4) : between(0, memberCount);
    }

    /** Small, or near the end of a page of a string in bytes or in bits. */
    private String offset() {
        int base = chance(oddPercent) ? pick(List.of(8182, 16_374, 65_526)) : 0;
        return between(base, base + 20);
    }

    private String between(int min, int max) {
        return Integer.toString(random.nextInt(min, max + 1));
    }

    private String letters(int length, int alphabet) {
        var letters = new StringBuilder();
        random.ints(length, 0, alphabet).forEach(i -> letters.append((char) (('a' + i) & 0xff)));
        return letters.toString();
    }

    private static String lowerCase(String word) {
        return word.toLowerCase(Locale.ROOT);
    }

    private static List<String> words(String text) {
        return List.of(text.split("\\s"));
    }
}
