package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.StoreIds;
import dev.logkv.engine.tree.version.TableMeta;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A point-in-time listing of a backup repository: its backups and timelines.
 *
 * @param backups the readable backups, oldest first
 * @param timelines the timelines of these backups
 * @param damaged the errors of the backups whose {@code .backup} file is corrupt, by number
 */
public record RepositoryListing(
        List<StoredBackup> backups,
        List<Timeline> timelines,
        SortedMap<Long, LogKVException.Corruption> damaged) {

    /** Collects backups in any order. Not thread-safe. */
    public static final class Builder {
        private final SortedMap<Long, StoredBackup> backups = new TreeMap<>();
        private final SortedMap<Long, LogKVException.Corruption> damaged = new TreeMap<>();
        private final Map<StoredFile, StoredFile> files = new HashMap<>();
        private final Map<TableMeta, TableMeta> tables = new HashMap<>();

        /**
         * Adds or replaces a backup. Returns an equal backup that, to save heap, shares its file
         * and table objects with the backups added earlier.
         */
        public StoredBackup add(StoredBackup backup) {
            StoredBackup shared =
                    backup.withFiles(
                            share(backup.files(), files),
                            backup.version().runs().stream().map(this::share).toList());
            backups.put(backup.number(), shared);
            return shared;
        }

        private Run share(Run run) {
            return new Run(run.id(), run.level(), run.into(), share(run.tables(), tables));
        }

        private static <T> List<T> share(List<T> items, Map<T, T> known) {
            return items.stream().map(item -> known.computeIfAbsent(item, same -> same)).toList();
        }

        public void addDamaged(long number, LogKVException.Corruption problem) {
            damaged.put(number, problem);
        }

        public RepositoryListing build() {
            return of(List.copyOf(backups.values()), new TreeMap<>(damaged));
        }
    }

    private static RepositoryListing of(
            List<StoredBackup> backups, SortedMap<Long, LogKVException.Corruption> damaged) {
        return new RepositoryListing(backups, Timeline.all(backups), damaged);
    }

    /** Returns this listing with a backup added or replaced. */
    public RepositoryListing with(StoredBackup backup) {
        return of(
                Stream.concat(
                                backups.stream().filter(other -> other.number() != backup.number()),
                                Stream.of(backup))
                        .sorted(Comparator.comparingLong(StoredBackup::number))
                        .toList(),
                damaged);
    }

    /** Returns whether there is no backup, not even a corrupt one. */
    public boolean isEmpty() {
        return backups.isEmpty() && damaged.isEmpty();
    }

    /** Returns whether a readable backup has the given number. */
    public boolean has(long number) {
        return backups.stream().anyMatch(backup -> backup.number() == number);
    }

    /** Returns the names of the feeds that a backup or any later one records. */
    public List<String> feedsFrom(StoredBackup first) {
        return backups.stream()
                .filter(backup -> backup.number() >= first.number())
                .flatMap(backup -> backup.feeds().stream())
                .distinct()
                .toList();
    }

    /** Returns a hash of the newest state, which changes with each write that is backed up. */
    public int fingerprint() {
        return backups.isEmpty()
                ? 0
                : StoreIds.fingerprint(
                        backups.getLast().version().branch(), backups.getLast().sequence());
    }

    /** Returns the number of the next backup. */
    public long nextNumber() {
        return 1
                + Math.max(
                        backups.isEmpty() ? 0 : backups.getLast().number(),
                        damaged.isEmpty() ? 0 : damaged.lastKey());
    }

    /** Returns the timeline that contains a backup. */
    public Timeline timeline(StoredBackup backup) {
        return timelines.stream()
                .filter(timeline -> timeline.has(backup))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a timeline by its number in the public API. */
    public Timeline timeline(int line) {
        return timelines.stream()
                .filter(timeline -> timeline.line() == line)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("there is no timeline %s".formatted(line)));
    }

    /** Returns the number of the next timeline. */
    public int nextLine() {
        return 1 + timelines.stream().mapToInt(Timeline::line).max().orElse(0);
    }
}
