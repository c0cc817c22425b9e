package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.cli.console.Humanize;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Messages that several backup commands print. */
public final class BackupText {

    private BackupText() {}

    /** Quotes a word for a POSIX shell if it contains special characters. */
    static String quoted(Object word) {
        String text = word.toString();
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /**
     * Returns a warning that names the newest backup of each copy of the store, if their backups
     * have diverged.
     */
    static Optional<String> warning(Backup.Listing listing) {
        Map<Integer, Backup.Entry> newest = new TreeMap<>();
        listing.backups().forEach(backup -> newest.put(backup.store(), backup));
        if (newest.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(
                "the backups of %s copies of the store have diverged, so a restore needs --line: %s. To keep one copy, back it up once with --adopt"
                        .formatted(
                                newest.size(),
                                newest.values().stream()
                                        .map(BackupText::text)
                                        .collect(Collectors.joining(", "))));
    }

    private static String text(Backup.Entry newest) {
        return "timeline %s%s"
                .formatted(
                        newest.line(), newest.source().isEmpty() ? "" : " from " + newest.source());
    }

    /** Returns the summary line of a restore. */
    public static String summary(Backup.Restored restored, Path store) {
        return "restored to %s in %s: %s, up to sequence number %s, as of %s"
                .formatted(
                        store,
                        Humanize.time(restored.duration().toNanos()),
                        Humanize.bytes(restored.bytes()),
                        restored.sequence(),
                        restored.time());
    }

    /** Returns the summary line of a new backup. */
    static String summary(Backup.Created made, String repository) {
        return "backup %s in %s: %s new, %s shared, in %s; up to sequence number %s, as of %s"
                .formatted(
                        made.number(),
                        repository,
                        Humanize.bytes(made.newBytes()),
                        Humanize.bytes(made.sharedBytes()),
                        Humanize.time(made.duration().toNanos()),
                        made.sequence(),
                        made.time());
    }
}
