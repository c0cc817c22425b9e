package dev.logkv.server.conformance;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * An endless, seeded sequence of pipelined batches whose effects do not depend on the clock, and
 * which neither block nor need much memory.
 */
final class Workload {
    private static final Set<String> TAKE_DURATION =
            Set.of("EXPIRE", "PEXPIRE", "SETEX", "PSETEX", "HEXPIRE", "HPEXPIRE", "RESTORE");
    private static final Set<String> TAKE_TIME_OPTION =
            Set.of("SET", "MSETEX", "GETEX", "HSETEX", "HGETEX");
    private static final Set<String> BLOCKING_ON_LIST =
            Set.of("BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BLMPOP");
    private static final Set<String> BLOCKING_ON_ZSET = Set.of("BZPOPMIN", "BZPOPMAX", "BZMPOP");

    /** More than a day, even in milliseconds. */
    private static final long DURATION_MIN = 100_000_000;

    private static final int PHASE_BATCHES = 200;

    private record Row(Template template, boolean mutable, boolean rare) {}

    private final List<List<Row>> groups = new ArrayList<>();
    private final Set<String> usedWords = new HashSet<>();
    private final Set<String> otherWords = new HashSet<>();
    private final Reference reference;
    private final Random random;
    private final Arguments arguments;
    private List<Row> focus = List.of();
    private Set<String> favored = Set.of();
    private long batches;

    Workload(long seed, Reference reference) {
        this.reference = reference;
        random = new Random(seed);
        arguments = new Arguments(random);
        boolean covered = false;
        for (String line : Resources.lines("commands.txt")) {
            boolean isHeading = line.startsWith("=");
            covered = isHeading ? reference.coversGroup(line) : covered;
            (covered ? usedWords : otherWords).addAll(List.of(line.split("\\W+")));
            if (covered && isHeading) {
                groups.add(new ArrayList<>());
            } else if (covered) {
                Template template = Template.parse(line.replaceFirst("^[!~]+", ""));
                groups.getLast().add(new Row(template, !line.contains("!"), line.contains("~")));
            }
        }
    }

    /** Returns whether a command is compared only with another reference. */
    boolean leavesOut(String command) {
        List<String> words = List.of(command.toUpperCase(Locale.ROOT).split("\\|"));
        return !reference.covers(new Request(words))
                || (otherWords.containsAll(words) && !usedWords.containsAll(words));
    }

    /** Makes the rare ones of these commands as frequent as the others, until the next call. */
    void favor(Set<String> commands) {
        favored = Set.copyOf(commands);
    }

    /** Returns the next batch, which leaves no transaction open. */
    List<Request> next() {
        if (batches++ % PHASE_BATCHES == 0) {
            arguments.vary();
            focus = arguments.pick(groups);
        }
        var batch = new ArrayList<Request>();
        int length = random.nextInt(1, arguments.chance(50) ? 4 : 40);
        int multi = arguments.chance(35) ? random.nextInt(length) : length;
        for (int i = 0; i < length && (i == 0 || !Oracle.endsBatch(batch.getLast())); i++) {
            if (i == multi) {
                batch.add(Request.of("MULTI"));
            }
            Request request = draw(i >= multi);
            if (i + 1 == multi && multi < length && arguments.chance(60)) {
                // EXEC will show whether this request counts as a change.
                batch.add(Request.of("WATCH", request.word(arguments.chance(80) ? 1 : 2)));
            }
            add(batch, request, i >= multi);
        }
        if (batch.contains(Request.of("MULTI")) || arguments.chance(1)) {
            batch.add(Request.of(arguments.chance(95) ? "EXEC" : "DISCARD"));
        }
        return batch;
    }

    private void add(List<Request> batch, Request request, boolean inTransaction) {
        String name = request.name();
        if (blocks(request) && !inTransaction) {
            String key = request.word(name.endsWith("MPOP") ? 3 : 1);
            batch.add(
                    BLOCKING_ON_LIST.contains(name)
                            ? Request.of("RPUSH", key, "1")
                            : Request.of("ZADD", key, "1", "1"));
        }
        batch.addAll(reference.preparations(request));
        batch.addAll(Oracle.probes(request));
        batch.add(request);
        if (TAKE_DURATION.contains(name) || TAKE_TIME_OPTION.contains(name)) {
            settleDeadline(batch, request);
        }
    }

    /**
     * Reading a deadline that has passed deletes the key before either server's sweep does. One
     * that came from a server's clock is replaced by a fixed one.
     */
    private static void settleDeadline(List<Request> batch, Request request) {
        boolean relative = !durations(request).isEmpty();
        if (request.name().startsWith("H")) {
            if (relative) {
                // Any of its words may be a field.
                batch.add(Request.of("HPTTL", request.word(1)).withFields(request.words()));
                batch.add(
                        Request.of("HEXPIREAT", request.word(1), "" + Arguments.FAR_SECONDS, "XX")
                                .withFields(request.words()));
            }
            return;
        }
        // Any word of MSETEX may be a key.
        for (String key :
                request.name().equals("MSETEX") ? request.words() : List.of(request.word(1))) {
            if (relative || request.has("EXAT") || request.has("PXAT")) {
                batch.add(Request.of("PTTL", key));
            }
            if (relative) {
                batch.add(Request.of("EXPIREAT", key, "" + Arguments.FAR_SECONDS, "XX"));
            }
        }
    }

    private Request draw(boolean inTransaction) {
        while (true) {
            Row row = arguments.pick(arguments.chance(70) ? focus : arguments.pick(groups));
            Request request = arguments.build(row.template());
            if (row.rare()
                    && !favored.contains(request.name().toLowerCase(Locale.ROOT))
                    && !arguments.chance(5)) {
                continue;
            }
            // A mutation could make a command wait for a key that has no data.
            if (row.mutable() && (inTransaction || !blocks(request))) {
                for (int percent = 10; arguments.chance(percent); percent = 30) {
                    request = arguments.mutate();
                }
            }
            if ((inTransaction || !request.has("BLOCK"))
                    && isSafe(request)
                    && reference.covers(request)
                    && Oracle.covers(request)) {
                return request;
            }
        }
    }

    /**
     * Excludes ids from the clock, times that pass during the run, and huge strings and replies.
     */
    private static boolean isSafe(Request request) {
        long second = request.integer(2);
        return switch (request.name()) {
            case "SETRANGE" -> second < 1 << 20 || second >= 1 << 29;
            case "SETBIT" -> second < 1 << 20 || second >= 1L << 32;
            case "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER" ->
                    second > -1000 || second == Long.MIN_VALUE;
            case "BITFIELD", "BITFIELD_RO" ->
                    IntStream.range(2, request.words().size())
                            .noneMatch(i ->
                                    request.word(i).matches("[iu]\\d+")
                                            && request.word(i + 1).matches("#-?\\d{7,}|\\d{7,10}"));
            case "XADD" -> !request.has("*");
            case "XCLAIM", "XAUTOCLAIM", "XPENDING" -> isSettled(request.integer(4));
            default -> durations(request).stream().allMatch(Workload::isSettled);
        };
    }

    /** Returns whether a duration is over at once, or not before the run ends. */
    private static boolean isSettled(long duration) {
        return duration <= 0 || duration >= DURATION_MIN;
    }

    private static List<Long> durations(Request request) {
        if (TAKE_DURATION.contains(request.name())) {
            return List.of(request.integer(2));
        }
        var durations = new ArrayList<Long>();
        for (int i = 2;
                TAKE_TIME_OPTION.contains(request.name()) && i < request.words().size();
                i++) {
            if (request.word(i).matches("(?i)[EP]X")) {
                durations.add(request.integer(i + 1));
            }
        }
        return durations;
    }

    private static boolean blocks(Request request) {
        return BLOCKING_ON_LIST.contains(request.name())
                || BLOCKING_ON_ZSET.contains(request.name());
    }
}
