package dev.logkv.cli.migrate.report;

import dev.logkv.cli.console.Humanize;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The result of a migration. Every problem is printed immediately, but only the first {@link
 * #LISTED_MAX} are kept for the JSON output.
 */
public final class Report {
    public static final String CONTENT_DIFFERS = "the content differs";

    /**
     * How often the target refused a command, and the reason for the first refusal.
     *
     * @param isAccepted whether the user tolerates this with {@code --accept-refused}
     */
    public record Tally(String command, long count, String reason, boolean isAccepted) {}

    /**
     * A command that the source has served and the target cannot run.
     *
     * @param command its name, in a form that is safe for a terminal
     */
    public record Missing(String command, long count, String reason) {}

    /** The kinds of problems. Their names are in the JSON output. */
    public enum Kind {
        NOT_COPIED("not copied"),
        /** The data was copied, but behaves differently in the target. */
        DEGRADED("copied with a loss"),
        DIFFERS("differs"),
        NOT_IDLE("not idle"),
        /** The source is a replica, and may lack some of its master's writes. */
        STALE("may be stale"),
        /** The target refuses one of the application's commands. */
        REFUSED("refused"),
        /** A replica could take over from the paused source. */
        FAILOVER("may fail over");

        private final String words;

        Kind(String words) {
            this.words = words;
        }
    }

    private static final int LISTED_MAX = 1000;

    /**
     * The maximum number of problems remembered to suppress duplicates. Beyond it, a key may be
     * reported by both the copy and the verification.
     */
    private static final int REMEMBERED_MAX = 50_000;

    private record Problem(
            Kind kind,
            @Nullable Integer database,
            @Nullable String bucket,
            @Nullable String key,
            String reason) {}

    /**
     * Statistics of {@code --follow}, which replicates the source's writes after the initial
     * snapshot.
     *
     * @param lengthCheckedKeys the number of large keys that the final verification compared only
     *     by length
     */
    public record Following(
            long commands,
            long recopiedKeys,
            long lengthCheckedKeys,
            long cutoverNanos,
            List<Tally> refused) {}

    /** Identifies a reported problem by its kind and a digest of its subject. */
    private record Mark(Kind kind, UUID subject) {}

    private final ProgressReporter progress;
    private final long startNanos = System.nanoTime();
    private final List<Problem> listed = new ArrayList<>();
    private final Set<Mark> reported = new HashSet<>();
    private final Map<String, Missing> missing = new TreeMap<>();
    private final Set<String> accepted = new HashSet<>();
    private final Set<String> refused = new HashSet<>();
    private boolean assumesIdle;
    private long problemCount;
    public long copiedKeys;
    public long verifiedKeys;
    public long keptKeys;
    public long copiedEntries;
    public long verifiedEntries;
    public long clockShiftMillis;
    public @Nullable Following following;

    /** Whether only the keys of a {@code Match} are copied. */
    public boolean isPartial;

    /** Whether {@code MissingCommands} has run, and has met no failure. */
    public boolean areCommandsChecked;

    public Report(ProgressReporter progress) {
        this.progress = progress;
    }

    /**
     * Reports a problem, unless its subject was already reported with the same kind or as not
     * copied. Problems of the source as a whole are always reported.
     */
    public void add(Kind kind, Subject subject, String reason) {
        if (!subject.equals(Subject.SOURCE) && !isNew(kind, subject.digest())) {
            return;
        }
        problemCount++;
        progress.warn(kind.words + ": " + subject + ": " + reason);
        if (listed.size() < LISTED_MAX) {
            listed.add(
                    new Problem(
                            kind,
                            subject.database(),
                            show(subject.bucket()),
                            show(subject.key()),
                            reason));
        }
    }

    /**
     * Sets the commands whose refusal is no problem, and whether writes that cannot be seen are
     * none.
     */
    public void accept(List<String> commands, boolean isIdleAssumed) {
        commands.forEach(name -> accepted.add(name.toUpperCase(Locale.ROOT)));
        assumesIdle = isIdleAssumed;
    }

    public boolean isAccepted(String command) {
        return accepted.contains(command) || accepted.contains(firstWord(command));
    }

    private static String firstWord(String command) {
        return command.split(" ", 2)[0];
    }

    /** Adds a command that the source has served, and that the target lacks. */
    public void add(Missing command, boolean isProblem) {
        missing.put(command.command(), command);
        if (isProblem) {
            addRefused(
                    command.command(),
                    " (%s so far)".formatted(count(command.count(), "call", "calls")),
                    command.reason());
        }
    }

    /**
     * Adds a problem for a command that would not work after the switch, once, and unless it is
     * accepted.
     */
    public void addRefused(String command, String remark, String reason) {
        if (!isAccepted(command) && refused.add(command)) {
            add(
                    Kind.REFUSED,
                    Subject.SOURCE,
                    "its command %s%s would fail after the switch: %s; remove the cause, or repeat with --accept-refused %s"
                            .formatted(command, remark, reason, firstWord(command)));
        }
    }

    public void addUnseenWrites() {
        if (!assumesIdle) {
            add(
                    Kind.NOT_IDLE,
                    Subject.SOURCE,
                    "it has no INFO commandstats, so its writes cannot be seen; allow that command, or stop all writers and repeat with --assume-idle");
        }
    }

    /** Returns the names of the missing commands as an addition to a status line. */
    public String missingStatus() {
        return missing.isEmpty() ? "" : "; the target lacks " + String.join(", ", missing.keySet());
    }

    /**
     * Reports a problem if the source ran write commands during the migration.
     *
     * @param writes the number of calls of each write command
     * @param hint text to append to the message
     */
    public void addWrites(Map<String, Long> writes, String hint) {
        if (!writes.isEmpty()) {
            String calls =
                    writes.entrySet().stream()
                            .map(call -> Humanize.count(call.getValue()) + " " + call.getKey())
                            .collect(Collectors.joining(", "));
            add(
                    Kind.NOT_IDLE,
                    Subject.SOURCE,
                    "it ran write commands meanwhile (%s); stop its writers, and repeat the command%s%s"
                            .formatted(calls, isPartial ? "" : " with --replace", hint));
        }
    }

    private boolean isNew(Kind kind, UUID subject) {
        var mark = new Mark(kind, subject);
        if (reported.contains(mark) || reported.contains(new Mark(Kind.NOT_COPIED, subject))) {
            return false;
        }
        if (reported.size() < REMEMBERED_MAX) {
            reported.add(mark);
        }
        return true;
    }

    private static @Nullable String show(byte @Nullable [] name) {
        return name == null ? null : Subject.show(name);
    }

    public long problemCount() {
        return problemCount;
    }

    public boolean hasProblems() {
        return problemCount > 0;
    }

    public String summary() {
        return "copied %s and verified %s in %s%s; %s%s"
                .formatted(
                        amount(copiedKeys, copiedEntries),
                        amount(verifiedKeys, verifiedEntries),
                        Humanize.time(System.nanoTime() - startNanos),
                        missingStatus(),
                        following == null
                                ? ""
                                : "followed %s; the cutover took %s%s; "
                                        .formatted(
                                                count(following.commands(), "write", "writes"),
                                                Humanize.time(following.cutoverNanos()),
                                                following.lengthCheckedKeys() == 0
                                                        ? ""
                                                        : " and checked "
                                                                + count(
                                                                        following
                                                                                .lengthCheckedKeys(),
                                                                        "large key",
                                                                        "large keys")
                                                                + " by length"),
                        verdict());
    }

    private String verdict() {
        if (isPartial) {
            return (keptKeys == 0
                            ? ""
                            : "kept " + count(keptKeys, "existing key; ", "existing keys; "))
                    + count(problemCount, "problem", "problems");
        }
        if (!hasProblems()) {
            return "no differences";
        }
        boolean isCopyComplete =
                listed.stream()
                        .map(Problem::kind)
                        .allMatch(kind -> kind == Kind.REFUSED || kind == Kind.FAILOVER);
        return (isCopyComplete ? "do not switch: " : "the target is not a complete copy: ")
                + count(problemCount, "problem", "problems");
    }

    private String amount(long keys, long entries) {
        return count(keys, "key", "keys")
                + (copiedEntries == 0
                        ? ""
                        : " (and " + count(entries, "bucket entry", "bucket entries") + ")");
    }

    public static String count(long count, String one, String many) {
        return Humanize.count(count) + " " + (count == 1 ? one : many);
    }

    public String json() {
        var text = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeBooleanProperty("complete", !hasProblems());
            json.writeNumberProperty("copiedKeys", copiedKeys);
            json.writeNumberProperty("verifiedKeys", verifiedKeys);
            if (isPartial) {
                json.writeNumberProperty("keptKeys", keptKeys);
            }
            json.writeNumberProperty("copiedBucketEntries", copiedEntries);
            json.writeNumberProperty("verifiedBucketEntries", verifiedEntries);
            json.writeNumberProperty("clockShiftMillis", clockShiftMillis);
            if (following != null) {
                json.writeNumberProperty("followedWrites", following.commands());
                json.writeNumberProperty("recopiedKeys", following.recopiedKeys());
                json.writeNumberProperty("lengthCheckedKeys", following.lengthCheckedKeys());
                json.writeNumberProperty("cutoverMillis", following.cutoverNanos() / 1_000_000);
                json.writeArrayPropertyStart("refusedCommands");
                following.refused().forEach(tally -> write(json, tally));
                json.writeEndArray();
            }
            json.writeBooleanProperty("commandsChecked", areCommandsChecked);
            json.writeArrayPropertyStart("missingCommands");
            missing.values().forEach(command -> write(json, command));
            json.writeEndArray();
            json.writeNumberProperty("problemCount", problemCount);
            json.writeArrayPropertyStart("problems");
            listed.forEach(problem -> write(json, problem));
            json.writeEndArray();
            json.writeEndObject();
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, Tally tally) {
        json.writeStartObject();
        json.writeStringProperty("command", tally.command());
        json.writeNumberProperty("count", tally.count());
        json.writeBooleanProperty("accepted", tally.isAccepted());
        json.writeStringProperty("reason", tally.reason());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Missing command) {
        json.writeStartObject();
        json.writeStringProperty("command", command.command());
        json.writeNumberProperty("count", command.count());
        json.writeStringProperty("reason", command.reason());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Problem problem) {
        json.writeStartObject();
        json.writeStringProperty("kind", problem.kind().name().toLowerCase(Locale.ROOT));
        if (problem.database() != null) {
            json.writeNumberProperty("database", problem.database());
        }
        if (problem.bucket() != null) {
            json.writeStringProperty("bucket", problem.bucket());
        }
        if (problem.key() != null) {
            json.writeStringProperty("key", problem.key());
        }
        json.writeStringProperty("reason", problem.reason());
        json.writeEndObject();
    }
}
