package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A point-in-time listing of a backup repository: its backups, timelines and members.
 *
 * @param backups the readable backups, oldest first
 * @param timelines the timelines of these backups
 * @param damaged the errors of the backups whose {@code .backup} file is corrupt, by number
 */
public record RepositoryListing(
        List<StoredBackup> backups,
        List<Timeline> timelines,
        List<Series> series,
        SortedMap<Long, LogKVException.Corruption> damaged,
        Roster roster) {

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
            return of(List.copyOf(backups.values()), new TreeMap<>(damaged), Roster.EMPTY);
        }
    }

    private static RepositoryListing of(
            List<StoredBackup> backups,
            SortedMap<Long, LogKVException.Corruption> damaged,
            Roster roster) {
        List<Series> series = Series.all(backups);
        Roster known = roster.isKnown() ? roster : Roster.of(series);
        return new RepositoryListing(backups, Timeline.all(backups), series, damaged, known);
    }

    /** Returns this listing with a head's roster, unless that is unknown. */
    public RepositoryListing with(Roster other) {
        return new RepositoryListing(
                backups, timelines, series, damaged, other.isKnown() ? other : roster);
    }

    /** Returns this listing without the backups after one. */
    public RepositoryListing upTo(StoredBackup last) {
        return of(backups.subList(0, backups.indexOf(last) + 1), damaged, roster);
    }

    /** Returns this listing with a backup added or replaced. */
    public RepositoryListing with(StoredBackup backup) {
        List<StoredBackup> all = new ArrayList<>(backups);
        all.removeIf(other -> other.number() == backup.number());
        all.add(backup);
        all.sort(Comparator.comparingLong(StoredBackup::number));
        return of(List.copyOf(all), damaged, roster);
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

    /** Returns the backups of a series, oldest first. */
    public List<StoredBackup> of(long id) {
        return series.stream()
                .filter(one -> one.first() == id)
                .map(Series::backups)
                .findAny()
                .orElse(List.of());
    }

    /** Returns a member's newest backup. */
    public Optional<StoredBackup> tip(Member member) {
        return of(member.series()).reversed().stream().findFirst();
    }

    /**
     * Returns the backups that a writer may prune: its own, and if it has all their writes, those
     * before its newest.
     */
    public List<StoredBackup> keptBy(long id) {
        List<StoredBackup> own = of(id);
        if (roster.member(id).filter(member -> !member.isCurrent()).isPresent()) {
            return own;
        }
        return own.isEmpty() ? backups : backups.subList(0, backups.indexOf(own.getLast()) + 1);
    }

    /** Returns the newest backup that has the writes of all members, if there is one. */
    public Optional<StoredBackup> current() {
        return roster.in(Standing.CURRENT).stream()
                .flatMap(member -> tip(member).stream())
                .max(Comparator.comparingLong(StoredBackup::number))
                .or(() ->
                        backups.reversed().stream()
                                .findFirst()
                                .filter(last ->
                                        !isDisputed() && !roster.refused().contains(last.owner())));
    }

    public boolean isDisputed() {
        return !roster.in(Standing.DIVERGED).isEmpty();
    }

    /** Returns the id of the next series. */
    public long nextSeries() {
        long last = Math.max(nextNumber() - 1, series.isEmpty() ? 0 : series.getLast().first());
        return 1 + roster.members().stream().mapToLong(Member::series).reduce(last, Math::max);
    }

    /** Returns the number of the next backup. */
    public long nextNumber() {
        long last = backups.isEmpty() ? 0 : backups.getLast().number();
        return 1 + Math.max(last, damaged.isEmpty() ? 0 : damaged.lastKey());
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
