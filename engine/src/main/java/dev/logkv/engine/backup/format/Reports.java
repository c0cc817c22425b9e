package dev.logkv.engine.backup.format;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts the contents of a repository to the results and the errors of the public API. */
public final class Reports {

    private Reports() {}

    public static Backup.Listing listing(RepositoryListing contents) {
        Map<Long, Integer> stores = new HashMap<>();
        List<Member> diverged = new ArrayList<>(contents.roster().in(Standing.DIVERGED));
        diverged.sort(Comparator.comparingLong(Member::series));
        for (int i = 0; i < diverged.size(); i++) {
            for (StoredBackup backup : contents.of(diverged.get(i).series())) {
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
                            stores.getOrDefault(backup.number(), 1),
                            backup.lineage().location().text(),
                            backup.isExtra()));
        }
        return new Backup.Listing(backups, spans(contents), damaged(contents));
    }

    /**
     * Returns the gapless ranges of restorable points in time, newest first. A replica's timeline
     * gets separate ranges, even if its log continues that of an earlier timeline.
     */
    private static List<Backup.Span> spans(RepositoryListing contents) {
        List<StoredBackup> all = contents.backups();
        List<History> histories =
                new ArrayList<>(History.all(all, end -> !contents.timeline(end).isOfReplica()));
        contents.timelines().stream()
                .filter(Timeline::isOfReplica)
                .forEach(timeline -> histories.addAll(History.all(all, timeline::has)));
        histories.sort(Comparator.comparingLong(history -> -history.head().number()));
        return histories.stream().map(history -> span(history, contents)).toList();
    }

    private static Backup.Span span(History history, RepositoryListing contents) {
        StoredBackup end = history.head();
        Timeline timeline = contents.timeline(end);
        long firstSequence = history.firstSequence();
        long firstMillis = history.firstMillis();
        if (timeline.isOfReplica()) {
            firstMillis =
                    Math.max(firstMillis, Math.min(timeline.fork().millis(), end.knownMillis()));
            for (StoredBackup earlier : contents.backups()) {
                if (earlier.number() < timeline.fork().number() && history.contains(earlier)) {
                    firstSequence = earlier.sequence();
                }
            }
        }
        return new Backup.Span(
                timeline.line(),
                firstSequence,
                Instant.ofEpochMilli(firstMillis),
                end.sequence(),
                Instant.ofEpochMilli(end.knownMillis()));
    }

    /** Describes a dispute between members, and how to settle it. */
    public static String dispute(RepositoryListing contents, List<Member> parties) {
        List<String> texts = parties.stream().map(member -> text(contents, member)).toList();
        return "the backups have diverged, because clients have written to several copies of the store: %s. Each is still backed up, but a restore needs --line (Backup.inLine). To keep one and refuse the others, run 'logkv backup DIR REPOSITORY --adopt' (Backup.adopting) with the directory of its store or of any of its nodes; it may keep running"
                .formatted(String.join("; ", texts));
    }

    /** Names a member's timeline, host and last write. */
    public static String text(RepositoryListing contents, Member member) {
        StoredBackup last = contents.tip(member).orElse(null);
        if (last == null) {
            return "a store that has no backup here";
        }
        Instant time = Instant.ofEpochMilli(last.lastMillis());
        return "timeline %s, from %s, last backed-up write at %s"
                .formatted(contents.timeline(last).line(), last.lineage().location().text(), time);
    }

    /** Returns the backups whose {@code .backup} file is corrupt. */
    public static List<Backup.Problem> damaged(RepositoryListing contents) {
        return contents.damaged().entrySet().stream()
                .map(damaged -> problem(damaged.getValue(), List.of(damaged.getKey())))
                .toList();
    }

    public static Backup.Problem problem(
            LogKVException.Corruption damage, Collection<Long> backups) {
        return new Backup.Problem(
                damage.file(), damage.offset(), damage.problem(), List.copyOf(backups));
    }

    /** Returns the error for a file whose first bytes do not have their checksum or digest. */
    public static LogKVException.Corruption wrongChecksum(String file, long bytes) {
        return new LogKVException.Corruption(
                file, 0, "checksum mismatch in the bytes up to offset " + bytes);
    }

    /** Appends advice to an error. */
    public static LogKVException.Corruption advised(
            LogKVException.Corruption damage, String advice) {
        return new LogKVException.Corruption(
                damage.file(), damage.offset(), damage.problem() + advice);
    }
}
