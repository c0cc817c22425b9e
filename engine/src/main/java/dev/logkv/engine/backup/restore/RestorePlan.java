package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.History;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a point-in-time restore: tables with no operation after the restore point, and the
 * log from those tables up to that point.
 *
 * @param backup the backup whose history contains the restore point
 * @param base the backup whose tables the restore starts from
 * @param log the log, oldest first; the restore point is in the last part
 * @param sequence the greatest sequence number to restore
 */
record RestorePlan(StoredBackup backup, StoredBackup base, List<StoredPart> log, long sequence) {

    static final String CHOOSE_LINE = "choose a timeline with --line (Backup.inLine)";

    /**
     * Returns all plans that reach a restore point; there is at least one. They give the same
     * result, and the first needs the least log.
     *
     * @param line the timeline in which to look up a time or sequence number, or {@link
     *     RestorePoint#ANY_LINE}
     * @param inventory receives the objects that turn out to be lost while the point is looked up
     * @throws IllegalArgumentException if the repository does not cover the point; the message
     *     names the nearest points that it covers
     * @throws LogKVException.Corruption if the required backup file is corrupt
     */
    static List<RestorePlan> all(Inventory inventory, RestorePoint point, int line)
            throws IOException {
        RepositoryListing contents = inventory.contents();
        if (line == RestorePoint.ANY_LINE && !(point instanceof RestorePoint.OfBackup)) {
            contents = contents.upTo(newest(contents, line));
        }
        return switch (point) {
            case RestorePoint.Newest() -> toEndOf(newest(contents, line), contents);
            case RestorePoint.OfBackup(long number) ->
                    toEndOf(numbered(contents, number), contents);
            case RestorePoint.AtTime(long millis) ->
                    new TimeSearch(inventory.of(contents), millis).plans(line);
            case RestorePoint.AtSequence(long sequence) -> upTo(sequence, contents, line);
        };
    }

    /**
     * Returns the newest backup of a timeline, or else the one that has all writes. Throws if there
     * is none, or if a later one is corrupt.
     */
    static StoredBackup newest(RepositoryListing contents, int line) {
        if (contents.isEmpty()) {
            throw new IllegalArgumentException("there is no backup yet");
        }
        Optional<StoredBackup> chosen =
                line == RestorePoint.ANY_LINE
                        ? contents.current()
                        : Optional.of(contents.timeline(line).backups().getLast());
        long newest =
                chosen.or(() -> contents.backups().reversed().stream().findFirst())
                        .map(StoredBackup::number)
                        .orElse(0L);
        if (!contents.damaged().isEmpty() && contents.damaged().lastKey() > newest) {
            LogKVException.Corruption problem = contents.damaged().lastEntry().getValue();
            throw Reports.advised(
                    problem,
                    newest == 0
                            ? ". There is no other backup"
                            : ". The newest backup that can be read is %1$s; restore it with --backup %1$s"
                                    .formatted(newest));
        }
        return chosen.orElseThrow(() ->
                new IllegalArgumentException(
                        contents.isDisputed()
                                ? Reports.dispute(contents, contents.roster().in(Standing.DIVERGED))
                                : "the store that has adopted the repository has no backup yet; wait for it, or "
                                        + CHOOSE_LINE));
    }

    private static StoredBackup numbered(RepositoryListing contents, long number) {
        LogKVException.Corruption problem = contents.damaged().get(number);
        if (problem != null) {
            throw problem;
        }
        return contents.backups().stream()
                .filter(backup -> backup.number() == number)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no backup " + number));
    }

    /** Returns all plans that reach the end of a backup. */
    static List<RestorePlan> toEndOf(StoredBackup backup, RepositoryListing contents) {
        List<StoredBackup> all = contents.backups();
        History history = History.endingWith(backup, all.subList(0, all.indexOf(backup) + 1));
        return endingIn(history, history.parts().size() - 1, backup.sequence());
    }

    /** Looks up a sequence number in the newest history that starts at or before it. */
    private static List<RestorePlan> upTo(long sequence, RepositoryListing contents, int line) {

        newest(contents, line);
        String earlier = null;
        String later = null;
        Predicate<StoredBackup> isOfLine =
                line == RestorePoint.ANY_LINE ? _ -> true : contents.timeline(line)::has;
        for (History history : History.all(contents.backups(), isOfLine)) {
            if (history.firstSequence() > sequence) {
                later = words(history.firstMillis(), history.firstSequence());
            } else if (history.head().sequence() < sequence) {
                earlier = words(history.head().knownMillis(), history.head().sequence());
                break;
            } else {
                int last = 0;
                while (history.parts().get(last).nextSequence() <= sequence) {
                    last++;
                }
                return endingIn(history, last, sequence);
            }
        }
        throw new IllegalArgumentException(
                "the backups do not cover sequence number "
                        + sequence
                        + nearest(earlier, later)
                        + otherLines(sequence, contents));
    }

    private static String otherLines(long sequence, RepositoryListing contents) {
        String lines =
                History.all(contents.backups(), _ -> true).stream()
                        .filter(history -> history.firstSequence() <= sequence)
                        .filter(history -> sequence <= history.head().sequence())
                        .map(history -> "timeline " + contents.timeline(history.head()).line())
                        .distinct()
                        .collect(Collectors.joining(" and "));
        return lines.isEmpty()
                ? ""
                : ". That number occurs in %s; to use it, %s".formatted(lines, CHOOSE_LINE);
    }

    /**
     * Returns the plans that end in a given part of the log. Earlier parts have nothing after the
     * restore point, so neither do the tables that precede that part.
     */
    static List<RestorePlan> endingIn(History history, int last, long sequence) {
        List<RestorePlan> plans = new ArrayList<>();
        for (History.Base base : history.bases().reversed()) {
            if (base.part() <= last) {
                List<StoredPart> log = history.parts().subList(base.part(), last + 1);
                plans.add(new RestorePlan(history.head(), base.backup(), log, sequence));
            }
        }
        return plans;
    }

    /** Returns this plan up to an earlier sequence number, which is in a given part of its log. */
    RestorePlan until(int part, long earlier) {
        return new RestorePlan(backup, base, log.subList(0, part + 1), earlier);
    }

    /** Returns all files that the plan needs. */
    List<StoredFile> allFiles() {
        return base.filesWith(log);
    }

    /** Names the nearest restore points, as the continuation of an error message. */
    static String nearest(@Nullable String earlier, @Nullable String later) {
        List<String> nearest = new ArrayList<>();
        if (earlier != null) {
            nearest.add("the nearest earlier point is " + earlier);
        }
        if (later != null) {
            nearest.add("the nearest later point is " + later);
        }
        return nearest.isEmpty() ? "" : ": " + String.join(", ", nearest);
    }

    static String words(long millis, long sequence) {
        return "%s, sequence number %s".formatted(Instant.ofEpochMilli(millis), sequence);
    }
}
