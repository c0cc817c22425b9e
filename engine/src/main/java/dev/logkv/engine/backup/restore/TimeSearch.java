package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.History;
import dev.logkv.engine.backup.format.Lineage;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.format.Timeline;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.restore.ClockReadings.Bounds;
import dev.logkv.engine.backup.restore.ClockReadings.Reading;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Resolves the target time of a point-in-time restore to a timeline and a batch. Engine threads
 * only.
 */
final class TimeSearch {

    /** The maximum number of sequence numbers listed in the error for an ambiguous time. */
    private static final int CROSSINGS_MAX = 8;

    private final Repository repository;
    private final RepositoryListing contents;
    private final long millis;
    private final long nowMillis;
    private final Map<String, LogKVException.Corruption> lost;

    private record Candidate(Timeline timeline, Bounds bounds) {}

    /**
     * Creates a search.
     *
     * @param millis the target time
     * @param lost receives the objects that the plans need, and that turn out to be lost
     */
    TimeSearch(
            Repository repository,
            RepositoryListing contents,
            long millis,
            long nowMillis,
            Map<String, LogKVException.Corruption> lost) {
        this.lost = lost;
        this.repository = repository;
        this.contents = contents;
        this.millis = millis;
        this.nowMillis = nowMillis;
    }

    /**
     * Returns all plans that restore the state at the target time.
     *
     * @param line the timeline's number, or {@link RestorePoint#ANY_LINE}
     * @throws IllegalArgumentException if the backups do not cover that time, or it is ambiguous
     */
    List<RestorePlan> plans(int line) throws IOException {
        RestorePlan.newest(contents);
        Reading state = line == RestorePoint.ANY_LINE ? inAnyLine() : in(contents.timeline(line));
        List<StoredPart> parts = state.history().parts();
        int last = 0;
        while (last + 1 < parts.size()
                && (parts.get(last).nextSequence() <= state.after()
                        || (parts.get(last).nextSequence() - 1 == state.after()
                                && parts.get(last + 1).createdMillis() <= millis))) {
            last++;
        }
        return RestorePlan.endingIn(state.history(), last, state.after());
    }

    /**
     * Returns the clock reading that marks a timeline's state at the target time. A timeline
     * includes the history that it inherited, but not the period that its restore rolled back.
     */
    private Reading in(Timeline timeline) throws IOException {
        Candidate candidate = candidate(timeline);
        Reading state = stateOf(candidate, List.of());
        if (isMisleading(candidate)) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            timeline.isOfReplica()
                                    ? "timeline %s does not cover %s: its replica may have been behind until %s. Omit --line, or restore to a sequence number"
                                    : "timeline %s did not exist at %s: its store was restored at %s; choose an earlier timeline",
                            timeline.line(),
                            time(),
                            Instant.ofEpochMilli(timeline.fork().millis())));
        }
        return state;
    }

    private Reading inAnyLine() throws IOException {
        List<Candidate> all = new ArrayList<>();
        for (Timeline timeline : contents.timelines()) {
            all.add(candidate(timeline));
        }
        all.sort(
                Comparator.comparingLong(
                        candidate -> candidate.timeline.backups().getLast().number()));
        List<Candidate> existing = all.stream().filter(this::existed).toList();
        if (existing.isEmpty()) {
            stateOf(all.getFirst(), all);
            throw new IllegalArgumentException(
                    "the backups do not cover %s: their timelines did not exist yet%s"
                            .formatted(time(), alternatives(all)));
        }
        Candidate newest = existing.getLast();
        List<Candidate> inUse =
                existing.stream()
                        .filter(
                                other ->
                                        other.timeline.line() == newest.timeline.line()
                                                || isInUseLater(other))
                        .toList();
        if (inUse.size() > 1) {
            throw new IllegalArgumentException(
                    "%s is ambiguous: %s were in use then; %s"
                            .formatted(time(), lines(inUse), RestorePlan.CHOOSE_LINE));
        }
        return stateOf(newest, all);
    }

    private Candidate candidate(Timeline timeline) throws IOException {
        ClockReadings readings = new ClockReadings(millis, lost);
        for (History history : History.all(contents.backups(), timeline::has).reversed()) {
            readings.add(history, timeline, repository);
        }
        return new Candidate(timeline, readings.bounds(nowMillis));
    }

    /** Returns whether a timeline is known to have started by the target time. */
    private boolean existed(Candidate candidate) {
        Lineage.Fork fork = candidate.timeline.fork();
        Reading last = candidate.bounds.last();
        return millis >= candidate.timeline.backups().getFirst().knownMillis()
                || (fork.isExact()
                        ? millis >= fork.millis()
                                && (last != null || !candidate.timeline.isOfReplica())
                        : last != null && last.millis() > fork.millis());
    }

    private static boolean isInUseLater(Candidate candidate) {
        return candidate.bounds.next() != null;
    }

    /**
     * Returns whether the timeline's log spans the target time, but may not show the data as it was
     * then. This happens if a restore has rolled that period back, or a replica may have been
     * behind its leader.
     */
    private boolean isMisleading(Candidate candidate) {
        if (candidate.timeline.isOfReplica()) {
            return !existed(candidate);
        }
        Lineage.Fork fork = candidate.timeline.fork();
        Reading last = candidate.bounds.last();
        Reading next = candidate.bounds.next();
        return fork.isExact()
                && !existed(candidate)
                && last != null
                && last.millis() < millis
                && next != null
                && next.millis() >= fork.millis();
    }

    private Reading stateOf(Candidate candidate, List<Candidate> all) {
        Bounds bounds = candidate.bounds;
        Reading state = bounds.state();
        if (state != null) {
            return state;
        }
        if (!bounds.crossings().isEmpty()) {
            throw new IllegalArgumentException(
                    ("%s is ambiguous: the clock of the store or of its backups was"
                                    + " wrong around then. In timeline %s, the clock passes that time at the sequence numbers %s; restore to a sequence number, or restore a"
                                    + " backup by its number")
                            .formatted(
                                    time(),
                                    candidate.timeline.line(),
                                    bounds.crossings().stream().limit(CROSSINGS_MAX).toList()));
        }
        Reading last = bounds.last();
        Reading next = bounds.next();
        throw new IllegalArgumentException(
                RestorePlan.missing(
                                time().toString(),
                                last == null ? null : last.text(),
                                next == null ? null : next.text())
                        + alternatives(all));
    }

    private String alternatives(List<Candidate> all) {
        List<Candidate> having =
                all.stream()
                        .filter(other -> other.bounds.state() != null && !isMisleading(other))
                        .toList();
        return having.isEmpty()
                ? ""
                : ". The log of %s spans that time; to use it, %s"
                        .formatted(lines(having), RestorePlan.CHOOSE_LINE);
    }

    private static String lines(List<Candidate> candidates) {
        return candidates.stream()
                .map(candidate -> "timeline " + candidate.timeline.line())
                .collect(Collectors.joining(" and "));
    }

    private Instant time() {
        return Instant.ofEpochMilli(millis);
    }
}
