package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.History;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.format.Timeline;
import dev.logkv.engine.log.RecordScanner;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a wall-clock time to a state of one timeline for point-in-time recovery, allowing for wrong
 * clocks.
 *
 * <p>Batches, segments and backups each carry a clock reading. If two readings are out of order,
 * either could be wrong, but the first can only be too late, and the second too early. The first
 * thus still shows that a time had not come, and the second that it had passed. The target time
 * maps to a state only if there is no batch between the last reading that is certainly not after it
 * and the first one that certainly is.
 *
 * <p>A reading far in the future, or far before the timeline's start, is discarded and does not
 * discredit others. Otherwise a single write with a clock that is a year off would make that whole
 * year ambiguous.
 *
 * <p>Far means seven days, and readings are out of order only by more than two seconds. A replica's
 * log has the timestamps of its Raft entries, and its own records repeat the last of them. A
 * backup's reading is therefore dropped if a later batch repeats the backup's last timestamp.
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

        private static Reading of(RecordScanner batch, History history) {
            long before = batch.firstSequence() - 1;
            return new Reading(
                    batch.timeMillis(), before, batch.nextSequence() - 1, false, history);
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
     * @param nearby times around the target time at which the state may be known
     */
    record Bounds(
            @Nullable Reading last,
            @Nullable Reading next,
            @Nullable Reading state,
            List<Long> crossings,
            NavigableSet<Long> nearby) {}

    private final long wantedMillis;
    private final List<Reading> readings = new ArrayList<>();

    /** Receives the missing or corrupt objects that a restore to the target time needs. */
    private final Inventory inventory;

    ClockReadings(long wantedMillis, Inventory inventory) {
        this.inventory = inventory;
        this.wantedMillis = wantedMillis;
    }

    /** Adds the readings of a history. Reads only the segments that span the target time. */
    void add(History history, Timeline timeline) throws IOException {
        for (StoredPart part : history.parts()) {
            add(part.createdMillis(), part.begin().firstSequence() - 1, false, history);
            add(part.lastMillis(), part.nextSequence() - 1, false, history);
            if (part.createdMillis() <= wantedMillis && wantedMillis < part.lastMillis()) {
                addBatches(part, history);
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
                long millis = isInOrder ? backup.knownMillis() : backup.madeMillis();
                add(millis, backup.sequence(), true, history);
            }
        }
    }

    private void add(long millis, long sequence, boolean isBackup, History history) {
        readings.add(new Reading(millis, sequence, sequence, isBackup, history));
    }

    /** Adds the two batches around the target time; times never decrease within a segment. */
    private void addBatches(StoredPart part, History history) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            IntactLog log = IntactLog.load(inventory, history.head(), part, arena);
            RecordScanner records = log.records();
            Reading last = null;
            Reading next = null;
            while (next == null && records.next()) {
                if (records.operations() > 0) {
                    Reading batch = Reading.of(records, history);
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
                inventory.lost().put(loss.file(), loss);
                long before = records.nextSequence() - 1;
                next = new Reading(wantedMillis, before, part.nextSequence() - 1, false, history);
            }
            Stream.of(last, next).filter(Objects::nonNull).forEach(readings::add);
        }
    }

    /**
     * Evaluates the readings. The time of the restore limits them, unless it is before the target
     * time.
     */
    Bounds bounds() {
        long nowMillis = inventory.nowMillis();
        readings.sort(
                Comparator.comparingLong(Reading::position)
                        .thenComparingLong(Reading::millis)
                        .thenComparing(Reading::isBackup));
        long limitMillis = wantedMillis <= nowMillis ? nowMillis : Long.MAX_VALUE;
        List<Reading> plausible = readings.stream().filter(isPlausible(limitMillis)).toList();
        List<Reading> notEarly = notEarly(plausible);
        List<Reading> notLate = notLate(plausible, limitMillis);
        Reading last = first(notEarly.reversed(), reading -> reading.millis <= wantedMillis);
        Reading next = first(notLate, reading -> reading.millis > wantedMillis);
        boolean isReversed = last != null && next != null && next.before < last.after;
        if (last != null
                && !isReversed
                && ((next != null && next.before == last.after)
                        || (last.isBackup
                                && last.millis == wantedMillis
                                && notLate.contains(last)))) {
            return new Bounds(last, next, last, List.of(), new TreeSet<>());
        }
        int from = last == null ? -1 : readings.lastIndexOf(last);
        int to = next == null ? readings.size() : readings.indexOf(next);
        NavigableSet<Long> nearby = new TreeSet<>();
        Stream.of(last, next)
                .filter(Objects::nonNull)
                .forEach(reading -> nearby.addAll(List.of(reading.millis - 1, reading.millis)));
        List<Long> doubtful =
                readings.subList(from + 1, Math.max(from + 1, to)).stream()
                        .filter(isPlausible(limitMillis))
                        .map(Reading::millis)
                        .sorted()
                        .toList();
        if (!doubtful.isEmpty()) {
            nearby.subSet(doubtful.getFirst(), true, doubtful.getLast(), true).clear();
            nearby.addAll(List.of(doubtful.getFirst() - 1, doubtful.getLast() + 1));
        }
        return new Bounds(last, next, null, to == from + 1 ? List.of() : crossings(), nearby);
    }

    private static @Nullable Reading first(List<Reading> all, Predicate<Reading> test) {
        return all.stream().filter(test).findFirst().orElse(null);
    }

    private Predicate<Reading> isPlausible(long limitMillis) {
        Predicate<Reading> isPast = reading -> reading.millis - IMPLAUSIBLE_MILLIS <= limitMillis;
        long firstMillis =
                readings.stream().filter(isPast).mapToLong(Reading::millis).findFirst().orElse(0);
        return isPast.and(reading -> reading.millis + IMPLAUSIBLE_MILLIS >= firstMillis);
    }

    /** Returns the readings that no earlier one shows to be too early. */
    private static List<Reading> notEarly(List<Reading> all) {
        List<Reading> kept = new ArrayList<>();
        long latest = Long.MIN_VALUE;
        for (Reading reading : all) {
            if (reading.millis + SKEW_MILLIS >= latest) {
                kept.add(reading);
            }
            latest = Math.max(latest, reading.millis);
        }
        return kept;
    }

    /** Returns the readings that neither a later one nor the limit shows to be too late. */
    private static List<Reading> notLate(List<Reading> all, long limitMillis) {
        List<Reading> kept = new ArrayList<>();
        long earliest = limitMillis;
        for (Reading reading : all.reversed()) {
            if (reading.millis - SKEW_MILLIS <= earliest) {
                kept.add(reading);
            }
            earliest = Math.min(earliest, reading.millis);
        }
        return kept.reversed();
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
