package dev.logkv.engine.backup;

import static java.util.Objects.requireNonNull;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts the contents of a repository to the result types of the public API. */
final class Reports {

    private Reports() {}

    static Backup.Listing listing(RepositoryListing contents) {
        Map<Long, Integer> stores = new HashMap<>();
        List<Series> series = Series.all(contents.backups());
        for (int i = 0; i < series.size(); i++) {
            for (StoredBackup backup : series.get(i).backups()) {
                stores.put(backup.number(), i + 1);
            }
        }
        List<Backup.Entry> backups = new ArrayList<>();
        for (StoredBackup backup : contents.backups()) {
            backups.add(
                    new Backup.Entry(
                            backup.number(),
                            contents.timeline(backup).line(),
                            Instant.ofEpochMilli(backup.madeMillis()),
                            backup.sequence(),
                            Instant.ofEpochMilli(backup.lastMillis()),
                            backup.bytes(),
                            requireNonNull(stores.get(backup.number())),
                            backup.lineage().location().text(),
                            backup.isExtra()));
        }
        List<Backup.Span> spans = new ArrayList<>();
        for (History history : History.all(contents.backups())) {
            StoredBackup end = history.head();
            List<StoredBackup> all = contents.backups();
            for (int i = all.indexOf(end); i > 0; i--) {
                StoredBackup before = all.get(i - 1);
                if (isAfterLapse(all.get(i), before)
                        && history.contains(all.get(i))
                        && history.contains(before)) {
                    spans.add(
                            span(
                                    contents,
                                    before.sequence(),
                                    all.get(i).lineage().fork().millis(),
                                    end));
                    end = before;
                }
            }
            spans.add(span(contents, history.firstSequence(), history.firstMillis(), end));
        }
        return new Backup.Listing(backups, spans, damaged(contents));
    }

    /**
     * Returns whether a replica was behind between two of its backups; see {@link
     * BackupFollower#fork}.
     */
    private static boolean isAfterLapse(StoredBackup backup, StoredBackup before) {
        Lineage.Fork fork = backup.lineage().fork();
        return fork.isExact()
                && fork.number() == backup.number()
                && backup.version().branch().equals(before.version().branch());
    }

    private static Backup.Span span(
            RepositoryListing contents, long firstSequence, long firstMillis, StoredBackup end) {
        return new Backup.Span(
                contents.timeline(end).line(),
                firstSequence,
                Instant.ofEpochMilli(firstMillis),
                end.sequence(),
                Instant.ofEpochMilli(end.knownMillis()));
    }

    /** Returns the backups whose {@code .backup} file is corrupt. */
    static List<Backup.Problem> damaged(RepositoryListing contents) {
        return contents.damaged().entrySet().stream()
                .map(damaged -> problem(damaged.getValue(), List.of(damaged.getKey())))
                .toList();
    }

    static Backup.Problem problem(LogKVException.Corruption damage, Collection<Long> backups) {
        return new Backup.Problem(
                damage.file(), damage.offset(), damage.problem(), List.copyOf(backups));
    }
}
