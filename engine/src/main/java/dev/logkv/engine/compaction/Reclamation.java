package dev.logkv.engine.compaction;

import dev.logkv.engine.entry.ValueReference;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The policy for reclaiming space: weighs the garbage that each possible step frees against the
 * bytes that it writes. A pure function of the version and the {@link PickerInput}.
 *
 * <p>A step's <em>yield</em> is its gain divided by its cost. The store tolerates a share of
 * garbage per live byte, which the {@link Pressure} sets. While it has more, it takes the step with
 * the highest yield. While it has less, it takes only steps that yield twice that share. Below a
 * floor, it takes none. The first rule bounds the space. It also bounds the bytes written: some
 * step always yields a third of the share, because the steps together free all garbage and write
 * each live byte at most three times.
 */
final class Reclamation {

    /** Within the tolerance, a step must yield this many times the tolerated share. */
    private static final int BARGAIN = 2;

    /** Above the tolerance, a step must yield the tolerated share divided by this. */
    private static final int NECESSITY = 4;

    /** The lowest yield, which is accepted on a full disk. */
    private static final double YIELD_MIN = 0.01;

    /** The fixed cost of a rewrite is at most the table's size divided by this. */
    private static final int OVERHEAD_PART = 16;

    /** Writers are throttled above this many times the live bytes in garbage that they caused. */
    private static final double DEBT_FREE_SHARE = 1.2;

    /** The same limit for a small store, in segments. */
    private static final double DEBT_FREE_SEGMENTS = 7;

    /** The debt is 1 when the garbage exceeds its limit by this fraction. */
    private static final double EXCESS = 0.3;

    /** A way to reclaim space. */
    sealed interface Means {}

    /** Flushes the log, so that a round finds what it overwrites or deletes. */
    record Flush() implements Means {}

    /** Compacts all upper runs into the bottom level. */
    record Round() implements Means {}

    /** Rewrites a table of the bottom level. */
    record Rewrite(TableMeta table) implements Means {}

    /** Empties value segments, by rewriting the tables that point to them. */
    record Relocate(Set<Long> segments) implements Means {}

    private record Option(Means means, double yield) {}

    /** The bytes that a step frees, and the bytes that it writes. */
    private record Balance(long gain, long cost) {}

    private final Version version;
    private final Tree tree;
    private final Garbage garbage;
    private final Pressure pressure;
    private final LogState log;
    private final long freeBytes;
    private final List<TableMeta> bottom;
    private final long unflushedBytes;
    private final long garbageBytes;
    private final long liveBytes;

    Reclamation(Version version, PickerInput input) {
        this.version = version;
        this.tree = new Tree(version);
        this.garbage = input.garbage();
        this.pressure = input.pressure();
        this.log = input.log();
        this.freeBytes = input.freeBytes();
        Run lowest = tree.bottom();
        this.bottom = lowest == null ? List.of() : lowest.tables();
        long dead = 0;
        long unflushed = 0;
        long stored = 0;
        for (TableMeta table : tree.tables()) {
            dead += garbage.of(table).total();
            unflushed += garbage.of(table).unflushed().total();
            stored += GarbageSurvey.weightOf(table);
        }
        // A flush replaces the segment with one of the same size, unless the disk is full.
        long inLog = pressure.wantsSpace() ? garbage.logBytes() : 0;
        this.unflushedBytes = unflushed + inLog;
        this.garbageBytes =
                dead + inLog + version.segments().stream().mapToLong(Relocation::reclaimable).sum();
        this.liveBytes = Math.max(1, stored - dead);
    }

    /** Returns the means that are worth their cost, the best first. */
    List<Means> worthwhile() {
        if (garbageBytes < pressure.floorBytes()) {
            return List.of();
        }
        long tolerated = pressure.orWanted((long) (pressure.share() * liveBytes));
        double yieldMin =
                garbageBytes < tolerated
                        ? BARGAIN * pressure.share()
                        : Math.max(YIELD_MIN, (double) tolerated / liveBytes / NECESSITY);
        return options().stream()
                .filter(option -> option.yield() >= yieldMin)
                .sorted(Comparator.comparingDouble(Option::yield).reversed())
                .map(Option::means)
                .toList();
    }

    /**
     * Returns the debt for the garbage that overwrites have caused. Deletions and expiry cause
     * little or none, because they take no space.
     */
    double debt() {
        long written = log.sealedBytes();
        for (TableMeta table : tree.upperTables()) {
            written += GarbageSurvey.weightOf(table);
        }
        double limit =
                Math.max(DEBT_FREE_SEGMENTS * pressure.segmentBytes(), DEBT_FREE_SHARE * liveBytes);
        return Math.max(0, (Math.min(ofRound().gain(), written) / limit - 1) / EXCESS);
    }

    private List<Option> options() {
        List<Option> options = new ArrayList<>();
        Balance round = ofRound();
        options.add(option(new Round(), round));
        long flushMin = Math.max(pressure.floorBytes(), pressure.orWanted(log.flushBytesMin()));
        if (log.mayRoll() && log.sealedBytes() == 0 && unflushedBytes >= flushMin) {
            options.add(option(new Flush(), ofFlush(round)));
        }
        for (TableMeta table : bottom) {
            TableGarbage.Bytes own = garbage.of(table).own();
            long overhead =
                    Math.min(pressure.smallBytes(), GarbageSurvey.weightOf(table) / OVERHEAD_PART);
            options.add(
                    new Option(
                            new Rewrite(table),
                            (double) own.total() / Math.max(1, kept(table, own) + overhead)));
        }
        options.add(relocation());
        return options;
    }

    private Option option(Means means, Balance balance) {
        return new Option(
                means, (double) balance.gain() / (balance.cost() + pressure.smallBytes()));
    }

    /** A round may pass over a bottom table that it overlaps, unless it shadows an entry there. */
    private Balance ofRound() {
        long gain = 0;
        long cost = 0;
        for (TableMeta table : tree.upperTables()) {
            gain += garbage.of(table).flushed().total();
            cost += kept(table, garbage.of(table).flushed());
        }
        for (TableMeta table : bottom) {
            TableGarbage dead = garbage.of(table);
            if (Picker.overlapsAny(tree.upper(), table)) {
                gain += dead.shadowed().total() > 0 ? dead.flushed().total() : 0;
                cost += kept(table, dead.flushed());
            }
        }
        return new Balance(gain, cost);
    }

    /** Returns the balance of a flush and the round that follows it. */
    private Balance ofFlush(Balance round) {
        long cost = round.cost() + log.usedBytes() - garbage.logBytes();
        for (TableMeta table : tree.tables()) {
            cost -= garbage.of(table).unflushed().inTable();
        }
        for (TableMeta table : bottom) {
            TableGarbage dead = garbage.of(table);
            if (dead.unflushed().total() > 0 && !Picker.overlapsAny(tree.upper(), table)) {
                cost += kept(table, dead.flushed());
            }
        }
        return new Balance(round.gain() + unflushedBytes, Math.max(0, cost));
    }

    /**
     * Returns the best set of segments to empty. It starts with the least live segment, and grows
     * as long as sharing the rewrite of the same tables raises the yield.
     */
    private Option relocation() {
        Set<Long> wasteful =
                version.segments().stream()
                        .filter(segment -> Relocation.reclaimable(segment) > 0)
                        .map(SegmentMeta::id)
                        .collect(Collectors.toUnmodifiableSet());
        Set<Long> possible = Relocation.within(freeBytes, version, wasteful);
        Map<Long, List<TableMeta>> referrers = new HashMap<>();
        for (TableMeta table : tree.tables()) {
            for (ValueReference reference : table.references()) {
                referrers.computeIfAbsent(reference.segment(), _ -> new ArrayList<>()).add(table);
            }
        }
        List<Long> segments = new ArrayList<>();
        Set<Long> rewritten = new HashSet<>();
        long gain = 0;
        long cost = pressure.smallBytes();
        double best = 0;
        int bestCount = 0;
        for (SegmentMeta segment : Relocation.deadestFirst(version)) {
            if (possible.contains(segment.id())) {
                segments.add(segment.id());
                gain += Relocation.reclaimable(segment);
                cost += segment.liveBytes();
                for (TableMeta table : referrers.getOrDefault(segment.id(), List.of())) {
                    cost += rewritten.add(table.number()) ? table.liveBytes() : 0;
                }
                if ((double) gain / cost > best) {
                    best = (double) gain / cost;
                    bestCount = segments.size();
                }
            }
        }
        return new Option(new Relocate(Set.copyOf(segments.subList(0, bestCount))), best);
    }

    /** Returns the bytes of a table that remain without some garbage. */
    private static long kept(TableMeta table, TableGarbage.Bytes dropped) {
        return Math.max(0, table.properties().fileBytes() - dropped.inTable());
    }
}
