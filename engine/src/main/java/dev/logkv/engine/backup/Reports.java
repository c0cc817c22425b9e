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
            StoredBackup head = history.head();
            spans.add(
                    new Backup.Span(
                            contents.timeline(head).line(),
                            history.firstSequence(),
                            Instant.ofEpochMilli(history.firstMillis()),
                            head.sequence(),
                            Instant.ofEpochMilli(head.knownMillis())));
        }
        return new Backup.Listing(backups, spans, damaged(contents));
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
