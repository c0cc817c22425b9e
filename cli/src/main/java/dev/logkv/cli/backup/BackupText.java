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
     * Returns a warning that names the newest backup of each copy of the store, if the repository
     * has backups of several copies.
     */
    static Optional<String> warning(Backup.Listing listing) {
        Map<Integer, Backup.Entry> newest = new TreeMap<>();
        listing.backups().forEach(backup -> newest.put(backup.store(), backup));
        if (newest.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(
                ("the repository has backups of %s copies of the store, and --keep applies to each: %s."
                                + " If one copy has replaced the others, back up that copy once with --adopt")
                        .formatted(
                                newest.size(),
                                newest.values().stream()
                                        .map(BackupText::text)
                                        .collect(Collectors.joining(", "))));
    }

    private static String text(Backup.Entry newest) {
        return "%s up to backup %s"
                .formatted(
                        newest.source().isEmpty() ? "timeline " + newest.line() : newest.source(),
                        newest.number());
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
