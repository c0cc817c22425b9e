package dev.logkv.engine.backup.restore;

import dev.logkv.engine.backup.format.History;
import dev.logkv.engine.backup.format.Lineage;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.format.Timeline;
import dev.logkv.engine.backup.restore.ClockReadings.Bounds;
import dev.logkv.engine.backup.restore.ClockReadings.Reading;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the target time of a point-in-time restore to a timeline and a batch. Engine threads
 * only.
 */
final class TimeSearch {

    /** The maximum number of sequence numbers listed in the error for an ambiguous time. */
    private static final int CROSSINGS_MAX = 8;

    /** The most times that are tried in each direction to find one that can be restored. */
    private static final int PROBES_MAX = 8;

    private final Inventory inventory;
    private final RepositoryListing contents;
    private final long millis;

    /** Times around the target time that may be restorable, from all timelines searched. */
    private final NavigableSet<Long> nearby = new TreeSet<>();

    private record Candidate(Timeline timeline, Bounds bounds) {
        int line() {
            return timeline.line();
        }
    }

    /** Thrown if the state at the target time is unknown. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        /** Another way to restore, as the end of the message; or an empty string. */
        final String advice;

        Refusal(String reason, String advice) {
            super(reason);
            this.advice = advice;
        }
    }

    /** Creates a search for a time. The inventory receives the objects that turn out to be lost. */
    TimeSearch(Inventory inventory, long millis) {
        this.inventory = inventory;
        this.contents = inventory.contents();
        this.millis = millis;
    }

    /**
     * Returns all plans that restore the state at the target time.
     *
     * @param line the timeline's number, or {@link RestorePoint#ANY_LINE}
     * @throws IllegalArgumentException if the backups do not cover that time, or it is ambiguous;
     *     the message names the nearest times that can be restored
     */
    List<RestorePlan> plans(int line) throws IOException {
        RestorePlan.newest(contents, line);
        Reading state;
        try {
            state = state(line);
        } catch (Refusal refusal) {
            throw new IllegalArgumentException(
                    refusal.getMessage()
                            + RestorePlan.nearest(
                                    nearest(line, nearby.descendingSet()), nearest(line, nearby))
                            + refusal.advice);
        }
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

    /** Returns whether the target time is covered, and not ambiguous. */
    boolean isKnown(int line) throws IOException {
        try {
            var ignored = state(line);
            return true;
        } catch (Refusal | IllegalArgumentException refusal) {
            return false;
        }
    }

    /**
     * Describes the nearest restorable time in one direction, or returns null if none is found.
     *
     * @param times a view of {@link #nearby} in that direction
     */
    private @Nullable String nearest(int line, NavigableSet<Long> times) throws IOException {
        Long time = times.higher(millis);
        for (int probes = 0; time != null && probes < PROBES_MAX; probes++) {
            var search = new TimeSearch(inventory.fresh(), time);
            try {
                long sequence = search.state(line).after();
                if (search.inventory.lost().isEmpty()) {
                    return RestorePlan.words(time, sequence);
                }
            } catch (Refusal refusal) {
                times.addAll(search.nearby);
            }
            time = times.higher(time);
        }
        return null;
    }

    private Reading state(int line) throws IOException, Refusal {
        return line == RestorePoint.ANY_LINE ? inAnyLine() : in(contents.timeline(line));
    }

    /**
     * Returns the clock reading that marks a timeline's state at the target time. A timeline
     * includes the history that it inherited, but not the period that its restore rolled back.
     */
    private Reading in(Timeline timeline) throws IOException, Refusal {
        Candidate candidate = candidate(timeline);
        Reading state = stateOf(candidate, List.of());
        if (isMisleading(candidate)) {
            String text =
                    timeline.isOfReplica()
                            ? "timeline %s does not cover %s: its replica may have been behind until %s. Omit --line, or restore to a sequence number"
                            : "timeline %s did not exist at %s: its store was restored at %s; choose an earlier timeline";
            Instant start = Instant.ofEpochMilli(timeline.fork().millis());
            throw new IllegalArgumentException(
                    String.format(Locale.ROOT, text, timeline.line(), time(), start));
        }
        return state;
    }

    private Reading inAnyLine() throws IOException, Refusal {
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
            throw new Refusal(
                    "the backups do not cover %s, because their timelines did not exist yet"
                            .formatted(time()),
                    alternatives(all));
        }
        Candidate newest = existing.getLast();
        List<Candidate> inUse =
                existing.stream()
                        .filter(other ->
                                other.line() == newest.line() || other.bounds.next() != null)
                        .toList();
        if (inUse.size() > 1) {
            throw new Refusal(
                    "%s is ambiguous: %s were in use then".formatted(time(), lines(inUse)),
                    "; " + RestorePlan.CHOOSE_LINE);
        }
        return stateOf(newest, all);
    }

    private Candidate candidate(Timeline timeline) throws IOException {
        ClockReadings readings = new ClockReadings(millis, inventory);
        for (History history : History.all(contents.backups(), timeline::has).reversed()) {
            readings.add(history, timeline);
        }
        Bounds bounds = readings.bounds();
        nearby.addAll(bounds.nearby());
        if (timeline.fork().isExact()) {
            nearby.add(timeline.fork().millis());
        }
        nearby.add(timeline.backups().getFirst().knownMillis());
        return new Candidate(timeline, bounds);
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

    private Reading stateOf(Candidate candidate, List<Candidate> all) throws Refusal {
        Bounds bounds = candidate.bounds;
        Reading state = bounds.state();
        if (state != null) {
            return state;
        }
        if (!bounds.crossings().isEmpty()) {
            throw new Refusal(
                    "%s is ambiguous, because the clock of the store or of its backups was wrong around then"
                            .formatted(time()),
                    ". In timeline %s, the clock passes that time at the sequence numbers %s; you can also restore to a sequence number, or a backup by its number"
                            .formatted(
                                    candidate.line(),
                                    bounds.crossings().stream().limit(CROSSINGS_MAX).toList()));
        }
        throw new Refusal(
                "the backups do not cover " + time(),
                (bounds.last() == null && bounds.next() == null
                                ? ". All their timestamps are out of order or in the future"
                                : "")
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
                .map(candidate -> "timeline " + candidate.line())
                .collect(Collectors.joining(" and "));
    }

    private Instant time() {
        return Instant.ofEpochMilli(millis);
    }
}
