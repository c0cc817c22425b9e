package dev.logkv.server.conformance;

import dev.logkv.server.resp.Numbers;
import dev.logkv.testkit.RespClient.Aggregate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether LogKV's reply agrees with Redis's. Replies must be identical, including their
 * types and error texts, except where Redis leaves them unspecified.
 */
final class Oracle {
    private static final Set<String> SCANS = Set.of("SCAN", "HSCAN", "SSCAN", "ZSCAN");

    private static final Pattern ERROR = Pattern.compile("-[A-Z]+ ");

    /** How far the two servers' clock readings for one request may be apart. */
    private static final long SKEW_SECONDS_MAX = 60;

    /**
     * Redis's numeric SORT fails if errno is ERANGE, as it is after parsing a subnormal score,
     * which the first SORT of a small sorted set does too. Parsing this id resets it.
     */
    private static final Request CLEAR_ERRNO = Request.of("XRANGE", "no-key", "00", "+");

    /** Errors for which LogKV has the text of Redis 7.0. */
    private static final List<String> REWORDED = List.of("-ERR Unbalanced .*");

    private Oracle() {}

    /** Returns false if a request has unspecified effects, or meets a known difference. */
    static boolean covers(Request request) {
        return switch (request.name()) {
            case "SORT" -> !(sortsWithTies(request) && request.has("STORE"));
            // Redis accepts NX and XX after a condition on the value, and replies twice to GET with
            // a digest of the wrong length.
            case "SET" ->
                    !String.join(" ", request.words()).matches("(?is).* IFD?(EQ|NE) .* [NX]X( .*)?")
                            && !(request.has("GET") && hasMalformedDigest(request));
            // Redis negates the rank without checking for overflow.
            case "LPOS" -> !request.has(Long.toString(Long.MIN_VALUE));
            // Redis allocates memory for as many ids as the count allows.
            case "XAUTOCLAIM" ->
                    IntStream.range(6, request.words().size())
                            .allMatch(i -> request.integer(i) < 1 << 20);
            // Redis saturates at the wrong end for the lowest values.
            case "BITFIELD" ->
                    !request.has("SAT")
                            || !request.has("SET")
                            || request.words().stream().noneMatch(word -> word.matches("-\\d{19}"));

            // Redis adds the time to live without checking for overflow.
            case "RESTORE" -> request.integer(2) < Long.MAX_VALUE / 2;
            // LogKV aborts the next transaction after a refused WATCH in a pipeline.
            case "WATCH" -> request.words().size() > 1;
            case "BLMPOP", "BZMPOP" -> isPlainTimeout(request.word(1));
            case "BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX" ->
                    isPlainTimeout(request.words().getLast());
            default -> true;
        };
    }

    /** Returns the requests that must directly precede one, for {@link #agree}. */
    static List<Request> probes(Request request) {
        String key = request.word(1);
        return switch (request.name()) {
            // Redis does not tell WATCH if only a failed write has padded the string.
            case "BITFIELD" ->
                    request.has("FAIL") ? List.of(Request.of("APPEND", key, "")) : List.of();
            case "RANDOMKEY" -> List.of(Request.of("KEYS", "*"));
            case "SPOP", "SRANDMEMBER" -> List.of(Request.of("SMEMBERS", key));
            case "HRANDFIELD" ->
                    List.of(Request.of(request.has("WITHVALUES") ? "HGETALL" : "HKEYS", key));
            case "ZRANDMEMBER" ->
                    List.of(
                            request.has("WITHSCORES")
                                    ? Request.of("ZRANGE", key, "0", "-1", "WITHSCORES")
                                    : Request.of("ZRANGE", key, "0", "-1"));
            case "SORT", "SORT_RO" ->
                    request.has("ALPHA")
                            ? List.of(Request.of("TYPE", key), Request.of("SORT", key, "BY", "-"))
                            : List.of(
                                    Request.of("SORT", key, "BY", "-", "LIMIT", "0", "0"),
                                    CLEAR_ERRNO,
                                    Request.of("TYPE", key));
            default -> List.of();
        };
    }

    /** A scan must be completed, and a random pop mirrored, before any other request runs. */
    static boolean endsBatch(Request request) {
        return isScan(request) || request.name().equals("SPOP");
    }

    static boolean isScan(Request request) {
        return SCANS.contains(request.name());
    }

    static boolean isError(Object reply) {
        return reply instanceof String text && ERROR.matcher(text).lookingAt();
    }

    /**
     * Compares two replies. For a scan, they are the elements of all pages.
     *
     * @param probe Redis's reply to the preceding request
     */
    static boolean agree(Request request, Object redis, Object logkv, Object probe) {
        if (redis.equals(logkv)) {
            return true;
        }
        if (isError(redis) || isError(logkv)) {
            if (REWORDED.stream()
                    .anyMatch(error ->
                            redis.toString().matches(error) && logkv.toString().matches(error))) {
                return true;
            }
            // Redis echoes a name up to its first zero byte, and LogKV up to 128 bytes of it.
            return Stream.of(redis, logkv)
                            .allMatch(reply ->
                                    reply.toString()
                                            .matches(
                                                    "(?s)-(NOGROUP|ERR Unrecognized XCLAIM|ERR unknown argument:) .*"))
                    && request.words().stream()
                            .anyMatch(word -> word.length() > 128 || word.contains("\0"));
        }
        if (request.name().matches("B?Z.*")
                && !omitsValues(request)
                && Stream.of(redis, logkv, probe)
                        .anyMatch(reply -> !reply.equals(byValue(request, reply)))) {
            return agree(
                    request,
                    byValue(request, redis),
                    byValue(request, logkv),
                    byValue(request, probe));
        }
        if (request.name().matches("GEO(SEARCH|RADIUS).*")) {
            return agreeOnSearch(request, redis, logkv);
        }
        boolean sameShape = shape(redis).equals(shape(logkv));
        return switch (request.name()) {
            case "KEYS", "HKEYS", "HVALS", "SMEMBERS", "SINTER", "SUNION", "SDIFF" ->
                    sameShape && sorted(redis, 1).equals(sorted(logkv, 1));
            case "HGETALL" -> sameShape && sorted(redis, 2).equals(sorted(logkv, 2));
            case "SCAN", "SSCAN" -> agreeOnScan(request, redis, logkv, 1);
            case "HSCAN", "ZSCAN" ->
                    agreeOnScan(request, redis, logkv, omitsValues(request) ? 1 : 2);
            case "RANDOMKEY", "SPOP", "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER" ->
                    sameShape && isSample(request, logkv, probe);
            case "TTL", "HTTL" -> sameShape && areClose(redis, logkv, SKEW_SECONDS_MAX);
            case "PTTL", "HPTTL" -> sameShape && areClose(redis, logkv, 1000 * SKEW_SECONDS_MAX);
            case "XINFO", "XPENDING" -> sameShape && agreeButForTimes(redis, logkv);
            case "OBJECT", "MEMORY", "DUMP" -> sameShape; // the values describe internals
            case "SORT", "SORT_RO" ->
                    sortsInAnyOrder(request, probe)
                            && sameShape
                            && (request.has("LIMIT") || sorted(redis, 1).equals(sorted(logkv, 1)));
            default -> false;
        };
    }

    /** Returns the strings and numbers of a reply, however deeply they are nested. */
    static List<String> leaves(Object reply) {
        return reply instanceof Aggregate aggregate
                ? aggregate.elements().stream().flatMap(e -> leaves(e).stream()).toList()
                : List.of(reply.toString());
    }

    private static boolean omitsValues(Request request) {
        return request.has("NOVALUES") || request.has("NOSCORES");
    }

    private static boolean hasMalformedDigest(Request request) {
        return IntStream.range(3, request.words().size())
                .anyMatch(i ->
                        request.word(i).matches("(?i)IFD(EQ|NE)")
                                && request.word(i + 1).length() != 16);
    }

    /** Redis parses a timeout as a long double, and reports one beyond 64 bits as negative. */
    private static boolean isPlainTimeout(String seconds) {
        return !seconds.matches(".*e-?\\d{3,}") && !(Numbers.parseLenient(seconds) > 9e15);
    }

    /** Redis leaves elements with equal alphabetic weights in any order. */
    private static boolean sortsWithTies(Request request) {
        return request.name().startsWith("SORT") && request.has("BY") && request.has("ALPHA");
    }

    /** An unsorted set has no order either, and Redis's collation ends at a zero byte. */
    private static boolean sortsInAnyOrder(Request request, Object probe) {
        if (request.has("ALPHA")) {
            return sortsWithTies(request) || probe.toString().contains("\0");
        }
        return probe.equals("+set")
                && IntStream.range(2, request.words().size())
                        .filter(i -> request.word(i).equalsIgnoreCase("BY"))
                        .anyMatch(i -> !request.word(i + 1).contains("*"));
    }

    /** Only Redis may repeat an element. Where a cursor other than 0 starts is unspecified. */
    private static boolean agreeOnScan(Request request, Object redis, Object logkv, int width) {
        return !request.word(request.name().equals("SCAN") ? 1 : 2).equals("0")
                || sorted(redis, width).stream().distinct().toList().equals(sorted(logkv, width));
    }

    /** Compares reports on streams, except for times and the sizes of Redis's radix tree. */
    private static boolean agreeButForTimes(Object redis, Object logkv) {
        if (!(redis instanceof Aggregate(_, List<Object> expected))
                || !(logkv instanceof Aggregate(_, List<Object> actual))) {
            return redis.equals(logkv);
        }
        // A pending entry starts with its id, and ends with a time and a count.
        boolean isPending =
                expected.size() > 2
                        && expected.getFirst().toString().matches("\\d+-\\d+")
                        && expected.getLast().toString().matches(":\\d+");
        for (int i = 0; i < expected.size(); i++) {
            String field = i % 2 == 1 ? expected.get(i - 1).toString() : "";
            boolean isTime =
                    isPending
                            ? i == expected.size() - 2
                            : field.matches("idle|inactive|seen-time|active-time");
            boolean agrees =
                    isTime
                            ? areClose(expected.get(i), actual.get(i), 1000 * SKEW_SECONDS_MAX)
                            : field.startsWith("radix-tree-")
                                    || agreeButForTimes(expected.get(i), actual.get(i));
            if (!agrees) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSample(Request request, Object sample, Object population) {
        int width = request.has("WITHVALUES") || request.has("WITHSCORES") ? 2 : 1;
        List<List<String>> picks = sorted(sample, width);
        return new HashSet<>(sorted(population, width)).containsAll(picks)
                && (request.integer(2) < 0 || new HashSet<>(picks).size() == picks.size());
    }

    private static boolean areClose(Object redis, Object logkv, long tolerance) {
        if (redis instanceof Aggregate(_, List<Object> times)) {
            List<String> others = leaves(logkv);
            return IntStream.range(0, times.size())
                    .allMatch(i -> areClose(times.get(i), others.get(i), tolerance));
        }
        long first = Long.parseLong(redis.toString().substring(1));
        long second = Long.parseLong(logkv.toString().substring(1));
        return first == second
                || (first >= 0 && second >= 0 && Math.abs(first - second) <= tolerance);
    }

    /**
     * Gives scores one notation. Redis's depends on its version and on the sorted set's encoding,
     * as does the sign of a zero. The last digits of a distance depend on the C library.
     */
    private static Object byValue(Request request, Object reply) {
        if (reply instanceof Aggregate(char type, List<Object> elements)) {
            var converted = new ArrayList<Object>(elements);
            // A scan's members, such as 1 and 01, must stay distinct.
            int step = isScan(request) ? 2 : 1;
            for (int i = step - 1; i < elements.size(); i += step) {
                converted.set(i, byValue(request, elements.get(i)));
            }
            return new Aggregate(type, converted);
        }
        String marker = reply.toString().startsWith(",") ? "," : "";
        double score = Numbers.parseLenient(reply.toString().substring(marker.length()));
        return Double.isNaN(score)
                ? reply
                : marker
                        + ((request.word(1).startsWith("distances") ? (float) score : score) + 0.0);
    }

    /** Hits may have any order unless they are sorted, and {@code ANY} may pick any of them. */
    private static boolean agreeOnSearch(Request request, Object redis, Object logkv) {
        if (!(redis instanceof Aggregate(_, List<Object> expected))
                || !(logkv instanceof Aggregate(_, List<Object> actual))
                || !shape(redis).equals(shape(logkv))) {
            return false;
        }
        return request.has("ANY")
                || (Stream.of("ASC", "DESC", "COUNT").noneMatch(request::has)
                        && actual.containsAll(expected));
    }

    /** Returns the nesting and the sizes of a reply, and whether it is null. */
    private static Object shape(Object reply) {
        if (reply instanceof Aggregate(char type, List<Object> elements)) {
            return List.of(
                    type,
                    elements.stream().map(e -> e instanceof Aggregate ? shape(e) : "").toList());
        }
        return Set.of("nil", "*nil", "_").contains(reply) ? reply : "";
    }

    private static List<List<String>> sorted(Object reply, int width) {
        List<String> leaves = leaves(reply);
        var tuples = new ArrayList<List<String>>();
        for (int i = 0; i < leaves.size(); i += width) {
            tuples.add(leaves.subList(i, Math.min(i + width, leaves.size())));
        }
        tuples.sort(Comparator.comparing(List::getFirst));
        return tuples;
    }
}
