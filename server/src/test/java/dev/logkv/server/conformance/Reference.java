package dev.logkv.server.conformance;

import dev.logkv.testkit.RespClient.Aggregate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The server that LogKV is compared with, and how that server differs from Redis 7.2. */
enum Reference {
    REDIS_7_0("7.0"),
    REDIS_7_2("7.2"),
    /** Only for the commands that are newer than 7.2. */
    REDIS_8_8("8.8"),
    /** Only for the commands that Redis lacks. */
    VALKEY_9_1("9.1");

    private static final Set<String> FIELDS_OF_7_2 =
            Set.of("idle", "seen-time", "inactive", "active-time", "entries-read", "lag");

    private static final Pattern FIELDS_AFTER_7_2 = Pattern.compile("(idmp|pids|iids|nacked)-.+");

    private final String version;

    Reference(String version) {
        this.version = version;
    }

    /** Returns the version that has written a log. */
    static Reference of(String log) {
        return Stream.of(values())
                .filter(reference -> log.contains("version=" + reference.version + "."))
                .findAny()
                .orElseThrow(() ->
                        new AssertionError(
                                "the reference is Redis 7.0, 7.2 or 8.8, or Valkey 9.1, but this one logs "
                                        + log));
    }

    /** Returns whether it is the reference for the group of commands with a heading. */
    boolean coversGroup(String heading) {
        return isLaterThan72() ? heading.endsWith("(" + version + ")") : !heading.endsWith(")");
    }

    boolean covers(Request request) {
        return switch (request.name()) {
            case "ZRANK", "ZREVRANK" -> this != REDIS_7_0 || request.words().size() <= 3;
            // 7.2 refuses an id before a deleted entry's.
            case "XSETID" -> this == REDIS_7_0;
            // 7.2 truncates the index of a short list.
            case "LSET" -> this == REDIS_7_0 || request.integer(2) == (int) request.integer(2);
            // The id + is newer than 7.2, and 7.2 refuses a timeout whose end overflows.
            case "XREAD", "XREADGROUP" ->
                    (isLaterThan72() || !request.has("+"))
                            && (this == REDIS_7_0
                                    || !request.toString().matches("(?i).*BLOCK 9\\d{18}.*"));
            // 8.8 deletes the key for a time in the past, instead of letting it expire.
            case "SET" ->
                    this != REDIS_8_8 || !request.toString().matches("(?i).*PXAT \\d{1,12}\\b.*");
            default -> true;
        };
    }

    /** Creates a request's consumer beforehand, which 7.0 does only if there are entries for it. */
    List<Request> preparations(Request request) {
        if (this != REDIS_7_0 || !request.name().matches("XREADGROUP|X(AUTO)?CLAIM")) {
            return List.of();
        }
        return request.words().stream()
                .skip(1)
                .filter(word -> !word.matches("[A-Z]+|[-\\d]+"))
                .map(key ->
                        Request.of(
                                "XGROUP", "CREATECONSUMER", key, request.word(2), request.word(3)))
                .toList();
    }

    /** Removes from a reply the fields that this version and 7.2 do not share. */
    Object adapt(Request request, Object reply) {
        if (!request.name().equals("XINFO")
                || !(reply instanceof Aggregate(char type, List<Object> elements))) {
            return reply;
        }
        var kept = new ArrayList<Object>();
        for (int i = 0; i < elements.size(); i++) {
            if (elements.get(i) instanceof String name && differsIn(name)) {
                i++;
            } else {
                kept.add(adapt(request, elements.get(i)));
            }
        }
        return new Aggregate(type, kept);
    }

    private boolean isLaterThan72() {
        return compareTo(REDIS_7_2) > 0;
    }

    private boolean differsIn(String field) {
        return switch (this) {
            case REDIS_7_0 -> FIELDS_OF_7_2.contains(field);
            case REDIS_7_2, VALKEY_9_1 -> false;
            case REDIS_8_8 -> FIELDS_AFTER_7_2.matcher(field).matches();
        };
    }
}
