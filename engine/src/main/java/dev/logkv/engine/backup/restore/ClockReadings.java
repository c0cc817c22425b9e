package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.History;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.format.Timeline;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.log.RecordScanner;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a wall-clock time to a state of one timeline for point-in-time recovery, allowing for wrong
 * clocks.
 *
 * <p>Batches, segments and backups each carry a clock reading. If two readings are out of order,
 * either could be wrong, so neither is trusted. The target time maps to a state only if there is no
 * batch between the last trusted reading at or before it and the first one after it.
 *
 * <p>A reading far in the future, or far before the timeline's start, is discarded and does not
 * discredit others. Otherwise a single write with a clock that is a year off would make that whole
 * year ambiguous.
 */
final class ClockReadings {

    /**
     * The tolerance for readings that are out of order, due to two processes' clocks or unsynced
     * writes.
     */
    private static final long SKEW_MILLIS = 2_000;

    /**
     * How much newer than a backup's timestamp its last batch may be; the clock is read before the
     * log.
     */
    private static final long BACKUP_MILLIS = 60_000;

    /** The error beyond which a reading is discarded; greater than any time zone mistake. */
    private static final long IMPLAUSIBLE_MILLIS = Duration.ofDays(7).toMillis();

    /**
     * One clock reading.
     *
     * @param before the store's sequence number before the reading
     * @param after the sequence number after it; greater than {@code before} only for a batch
     * @param isBackup whether it is the time up to which a backup is complete
     * @param history the history that contains the state after the reading
     */
    record Reading(long millis, long before, long after, boolean isBackup, History history) {

        /**
         * Returns a sort key in log order. Readings between the same two batches have equal keys.
         */
        private long position() {
            return before + after;
        }

        String text() {
            return RestorePlan.words(millis, after);
        }
    }

    /**
     * The trusted readings around the target time.
     *
     * @param last the last one at or before it
     * @param next the first one after it
     * @param state the reading that marks the store's state at the target time, or null if unknown
     * @param crossings the sequence numbers at which a clock passed the target time, if a wrong
     *     clock may be why the state is unknown
     */
    record Bounds(
            @Nullable Reading last,
            @Nullable Reading next,
            @Nullable Reading state,
            List<Long> crossings) {}

    private final long wantedMillis;
    private final List<Reading> readings = new ArrayList<>();

    /** Collects the missing or corrupt objects that a restore to the target time needs, by name. */
    private final Map<String, LogKVException.Corruption> lost;

    ClockReadings(long wantedMillis, Map<String, LogKVException.Corruption> lost) {
        this.lost = lost;
        this.wantedMillis = wantedMillis;
    }

    /** Adds the readings of a history. Reads only the segments that span the target time. */
    void add(History history, Timeline timeline, Repository repository) throws IOException {
        for (StoredPart part : history.parts()) {
            add(part.createdMillis(), part.begin().firstSequence() - 1, false, history);
            add(part.lastMillis(), part.nextSequence() - 1, false, history);
            if (part.createdMillis() <= wantedMillis && wantedMillis < part.lastMillis()) {
                addBatches(part, history, repository);
            }
        }
        Map<Long, Long> lastSequences = new HashMap<>();
        readings.forEach(reading -> lastSequences.merge(reading.millis, reading.after, Math::max));
        for (StoredBackup backup : timeline.backups()) {
            // A replica's records that change no data repeat the log's last timestamp. An earlier
            // backup's time would make such a record seem out of order.
            boolean isRepeated =
                    lastSequences.getOrDefault(backup.lastMillis(), 0L) > backup.sequence();
            if (history.contains(backup) && !isRepeated) {
                boolean isInOrder = backup.lastMillis() - backup.madeMillis() <= BACKUP_MILLIS;
                add(
                        isInOrder ? backup.knownMillis() : backup.madeMillis(),
                        backup.sequence(),
                        true,
                        history);
            }
        }
    }

    private void add(long millis, long sequence, boolean isBackup, History history) {
        readings.add(new Reading(millis, sequence, sequence, isBackup, history));
    }

    /** Adds the two batches around the target time; times never decrease within a segment. */
    private void addBatches(StoredPart part, History history, Repository repository)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            IntactLog log =
                    IntactLog.load(
                            repository.objects(), history.head().storeId(), part, lost, arena);
            RecordScanner records = log.records();
            Reading last = null;
            Reading next = null;
            while (next == null && records.next()) {
                if (records.operations() > 0) {
                    Reading batch =
                            new Reading(
                                    records.timeMillis(),
                                    records.firstSequence() - 1,
                                    records.nextSequence() - 1,
                                    false,
                                    history);
                    if (batch.millis > wantedMillis) {
                        next = batch;
                    } else {
                        last = batch;
                    }
                }
            }
            LogKVException.Corruption loss = log.loss();
            if (next == null && loss != null) {
                // Any of the lost batches may precede the target time, so the restore needs them
                // all.
                lost.put(loss.file(), loss);
                next =
                        new Reading(
                                wantedMillis,
                                records.nextSequence() - 1,
                                part.nextSequence() - 1,
                                false,
                                history);
            }
            Stream.of(last, next).filter(Objects::nonNull).forEach(readings::add);
        }
    }

    /**
     * Evaluates the readings.
     *
     * @param nowMillis the current time of the restore; ignored if it is before the target time
     */
    Bounds bounds(long nowMillis) {
        readings.sort(
                Comparator.comparingLong(Reading::position)
                        .thenComparingLong(Reading::millis)
                        .thenComparing(Reading::isBackup));
        long limitMillis = wantedMillis <= nowMillis ? nowMillis : Long.MAX_VALUE;
        List<Reading> trusted = ordered(plausible(limitMillis), limitMillis);
        Reading last = null;
        Reading next = null;
        for (Reading reading : trusted) {
            if (reading.millis <= wantedMillis) {
                last = reading;
            } else if (next == null) {
                next = reading;
            }
        }
        boolean isReversed = last != null && next != null && next.before < last.after;
        if (last != null
                && !isReversed
                && ((next != null && next.before == last.after)
                        || (last.isBackup && last.millis == wantedMillis))) {
            return new Bounds(last, next, last, List.of());
        }
        int from = last == null ? -1 : readings.lastIndexOf(last);
        int to = next == null ? readings.size() : readings.indexOf(next);
        return new Bounds(last, next, null, to == from + 1 ? List.of() : crossings());
    }

    private List<Reading> plausible(long limitMillis) {
        List<Reading> past =
                readings.stream()
                        .filter(reading -> reading.millis - IMPLAUSIBLE_MILLIS <= limitMillis)
                        .toList();
        return past.stream()
                .filter(reading -> reading.millis + IMPLAUSIBLE_MILLIS >= past.getFirst().millis)
                .toList();
    }

    /** Returns the readings that are in order with all others, and not in the future. */
    private static List<Reading> ordered(List<Reading> all, long limitMillis) {
        long[] earliestAfter = new long[all.size()];
        long earliest = limitMillis;
        for (int i = all.size() - 1; i >= 0; i--) {
            earliestAfter[i] = earliest;
            earliest = Math.min(earliest, all.get(i).millis);
        }
        List<Reading> ordered = new ArrayList<>();
        long latest = Long.MIN_VALUE;
        for (int i = 0; i < all.size(); i++) {
            long millis = all.get(i).millis;
            if (millis + SKEW_MILLIS >= latest && millis - SKEW_MILLIS <= earliestAfter[i]) {
                ordered.add(all.get(i));
            }
            latest = Math.max(latest, millis);
        }
        return ordered;
    }

    private List<Long> crossings() {
        Set<Long> sequences = new TreeSet<>();
        for (int i = 1; i < readings.size(); i++) {
            Reading before = readings.get(i - 1);
            if ((before.millis <= wantedMillis) != (readings.get(i).millis <= wantedMillis)) {
                sequences.add(before.after);
            }
        }
        return List.copyOf(sequences);
    }
}
