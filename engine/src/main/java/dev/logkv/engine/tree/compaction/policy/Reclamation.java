package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.tree.compaction.Plan;
import dev.logkv.engine.tree.compaction.Relocation;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Chooses among optional compaction steps by comparing their benefit with the bytes that they
 * write. A pure function of the version and the {@link PickerInput}.
 *
 * <p>A step's <em>yield</em> is its gain divided by its cost, and the store takes the step with the
 * highest yield of at least 1. The gain is the garbage that the step frees, times a <em>price</em>,
 * plus the seeks that it saves. The price is the number of bytes that are worth writing to free one
 * byte.
 *
 * <p>The store tolerates a share of garbage per live byte, which the {@link Pressure} sets. Above
 * that, the price is so high that some step always has a yield of at least 1: the steps together
 * free all garbage, and write each live byte at most three times. This bounds the space, and the
 * price bounds the writes.
 */
final class Reclamation {

    /**
     * The break-even price is multiplied by this factor if there is more garbage than the store
     * tolerates, and divided by it otherwise.
     */
    private static final double MARGIN = 3;

    /** The highest price, which is paid on a full disk. */
    private static final double PRICE_MAX = 100;

    /**
     * The gain from saving a scan one seek in one run, in bytes written. Writing this many bytes
     * takes about as long as the seek.
     */
    private static final long BYTES_PER_SEEK = 256;

    /**
     * The gain per saved seek for compactions that exceed {@link Pressure#rewriteBytesMax}. It is
     * lower than {@link #BYTES_PER_SEEK}, so that scans do not make a large store rewrite itself
     * after every flush.
     */
    private static final long BYTES_PER_SEEK_MIN = 32;

    /** The gain from saving a get one lookup in one run, in bytes written. */
    private static final long BYTES_PER_PROBE = 8;

    /**
     * The minimum number of runs in a compaction that serves to speed up gets. It keeps such
     * compactions from running after every flush.
     */
    private static final int NEWEST_RUNS_MIN = 5;

    private record Option(double gain, long cost, Supplier<Plan> step) {

        double yieldOf() {
            return gain / Math.max(1, cost);
        }
    }

    private record Balance(long freedBytes, long writtenBytes) {}

    private final Version version;
    private final Tree tree;
    private final PickerInput input;
    private final Garbage garbage;
    private final Pressure pressure;
    private final long garbageBytes;
    private final long liveBytes;

    /** The bytes of garbage that can be reclaimed only after the memtables are flushed. */
    private final long unflushedBytes;

    private final Balance intoBottom;

    Reclamation(Version version, PickerInput input) {
        this.version = version;
        this.tree = new Tree(version);
        this.input = input;
        this.garbage = input.garbage();
        this.pressure = input.pressure();
        long dead = 0;
        long unflushed = 0;
        long stored = 0;
        for (TableMeta table : tree.tables()) {
            dead += garbage.of(table).total();
            unflushed += garbage.of(table).unflushed().total();
            stored += GarbageSurvey.weightOf(table);
        }
        // Garbage in the log counts only if disk space is needed. Otherwise a flush frees nothing,
        // because it replaces the segment with one of the same size.
        long inLog = pressure.wantsSpace() ? garbage.logBytes() : 0;
        this.unflushedBytes = unflushed + inLog;
        this.garbageBytes =
                dead + inLog + version.segments().stream().mapToLong(Relocation::reclaimable).sum();
        this.liveBytes = Math.max(1, stored - dead);
        this.intoBottom = balanceIntoBottom(false);
    }

    /** Returns the step with the highest yield of at least 1 for which there is space. */
    Plan bestStep(Steps steps) {
        double price = price();
        List<Option> options = new ArrayList<>();
        double gain = price * intoBottom.freedBytes() + readGain();
        options.add(new Option(gain, intoBottom.writtenBytes(), steps::intoBottom));
        options.add(flush(price));
        options.add(newestRuns(steps));
        for (TableMeta table : tree.bottomTables()) {
            TableGarbage.Bytes own = garbage.of(table).own();
            options.add(
                    new Option(
                            price * own.total(), kept(table, own), () -> steps.toRewrite(table)));
        }
        options.add(relocation(price, steps));
        options.removeIf(option -> option.yieldOf() < 1);
        options.sort(Comparator.comparingDouble(Option::yieldOf).reversed());
        Plan plan = new Plan.Nothing();
        for (Option option : options) {
            plan = plan.or(option.step());
        }
        return plan;
    }

    /** Returns the bytes that a compaction of all upper runs into the bottom level writes. */
    long intoBottomBytes() {
        return intoBottom.writtenBytes();
    }

    /**
     * Returns the garbage that overwrites have caused, as a fraction of {@link
     * Pressure#garbageLimit}. The garbage is capped at the size of the newer data, so deletions and
     * expiry, which add almost no data, hardly count.
     */
    double overwrittenPartOfLimit() {
        long written =
                input.log().sealedBytes()
                        + tree.upperTables().stream().mapToLong(GarbageSurvey::weightOf).sum();
        return Math.min(intoBottom.freedBytes(), written) / pressure.garbageLimit(liveBytes);
    }

    /** Returns the bytes that a step may write for each byte that it frees. */
    private double price() {
        if (garbageBytes < pressure.floorBytes()) {
            return 0;
        }
        return toleratesGarbage()
                ? 1 / (MARGIN * pressure.share())
                : Math.min(PRICE_MAX, MARGIN * liveBytes / toleratedBytes());
    }

    boolean toleratesGarbage() {
        return garbageBytes < Math.max(pressure.floorBytes(), toleratedBytes());
    }

    private long toleratedBytes() {
        return pressure.orWanted((long) (pressure.share() * liveBytes));
    }

    /**
     * Returns the gain for readers from compacting all runs into one, in bytes written. The number
     * of scans since the last compaction into the bottom level serves as the forecast of future
     * scans. A store with almost no writes may be read indefinitely, so its upper runs also count
     * as if they were garbage.
     */
    private double readGain() {
        double seeks = (double) input.scans() * Math.max(0, tree.runs().size() - 1);
        long upperBytes = Tree.bytesOf(tree.upper());
        double saved = Math.min(seeks * BYTES_PER_SEEK, pressure.rewriteBytesMax(upperBytes));
        double quiet = pressure.isQuiet() ? upperBytes / pressure.share() : 0;
        return Math.max(seeks * BYTES_PER_SEEK_MIN, saved) + quiet;
    }

    /**
     * Returns the option of compacting the newest upper runs into the oldest of them, to speed up
     * gets. It includes as many runs as the recent gets justify. Its size is limited, because the
     * compaction of a full level would have to wait for it.
     */
    private Option newestRuns(Steps steps) {
        List<Run> upper = tree.underWay().isEmpty() ? tree.upper() : List.of();
        Option best = new Option(0, 0, Plan.Nothing::new);
        long cost = 0;
        for (int i = 0; i < upper.size(); i++) {
            Run target = upper.get(i);
            for (TableMeta table : target.tables()) {
                cost += kept(table, garbage.of(table).shadowed());
            }
            double gain = (double) input.gets() * i * BYTES_PER_PROBE;
            if (i + 1 >= NEWEST_RUNS_MIN && gain > cost && cost <= pressure.patienceBytes()) {
                var into = new Plan.Target(target.id(), target.level());
                var compaction = new Tree.Compaction(upper.subList(0, i), into);
                best = new Option(gain, cost, () -> steps.of(compaction));
            }
        }
        return best;
    }

    /**
     * Returns the bytes freed and written by a compaction of all upper runs into the bottom level.
     */
    private Balance balanceIntoBottom(boolean isAfterFlush) {
        long freed = 0;
        long written = 0;
        for (Run run : tree.runs()) {
            for (TableMeta table : run.tables()) {
                TableGarbage dead = garbage.of(table);
                boolean isUpper = run.level() != Version.BOTTOM;
                boolean isHit = isAfterFlush && dead.unflushed().total() > 0;
                if (isUpper || isHit || Tree.overlapsAny(tree.upper(), table)) {
                    // Count a bottom table's garbage only if an upper run shadows one of its
                    // entries. Otherwise the compaction may skip the table.
                    freed += isUpper || dead.shadowed().total() > 0 ? dead.flushed().total() : 0;
                    written += kept(table, (isHit ? dead.afterFlush() : dead).flushed());
                }
            }
        }
        return new Balance(freed, written);
    }

    /** Returns a flush, with the gain and cost of the compaction that follows it. */
    private Option flush(double price) {
        LogState log = input.log();
        long bytesMin = Math.max(pressure.floorBytes(), pressure.orWanted(log.flushBytesMin()));
        if (!log.mayRoll() || log.sealedBytes() > 0 || unflushedBytes < bytesMin) {
            return new Option(0, 0, Plan.Nothing::new);
        }
        // Continue in a small segment if writing has stopped after a few writes, such as a range
        // deletion. Do not when space is low, because a small segment cannot use the reserved disk
        // space.
        boolean shrinks =
                pressure.bytesPerSecond() == 0
                        && !pressure.isShort()
                        && !pressure.wantsSpace()
                        && log.usedBytes() < log.flushBytesMin();
        long cost = balanceIntoBottom(true).writtenBytes() + log.usedBytes() - garbage.logBytes();
        double gain = price * (intoBottom.freedBytes() + unflushedBytes);
        return new Option(gain, cost, () -> new Plan.Flush(shrinks));
    }

    /**
     * Returns the best option for emptying value segments by relocating their live values. It
     * orders the segments by live fraction, lowest first, and picks the prefix with the highest
     * yield. More segments can raise the yield, because a table that points into several is
     * rewritten only once.
     */
    private Option relocation(double price, Steps steps) {
        Map<Long, List<TableMeta>> referrers = new HashMap<>();
        for (TableMeta table : tree.tables()) {
            for (ValueReference reference : table.references()) {
                referrers
                        .computeIfAbsent(reference.segment(), ignored -> new ArrayList<>())
                        .add(table);
            }
        }
        List<SegmentMeta> segments =
                Relocation.within(
                        input.freeBytes(), version, segment -> Relocation.reclaimable(segment) > 0);
        Set<Long> rewritten = new HashSet<>();
        Option best = new Option(0, 0, Plan.Nothing::new);
        long gain = 0;
        long cost = 0;
        for (int i = 0; i < segments.size(); i++) {
            SegmentMeta segment = segments.get(i);
            gain += Relocation.reclaimable(segment);
            cost += segment.liveBytes();
            for (TableMeta table : referrers.getOrDefault(segment.id(), List.of())) {
                cost += rewritten.add(table.number()) ? table.liveBytes() : 0;
            }
            List<SegmentMeta> first = segments.subList(0, i + 1);
            Option option = new Option(price * gain, cost, () -> steps.toEmpty(first));
            best = option.yieldOf() > best.yieldOf() ? option : best;
        }
        return best;
    }

    /** Returns the size of a table after the given garbage is dropped. */
    private static long kept(TableMeta table, TableGarbage.Bytes dropped) {
        return Math.max(0, table.properties().fileBytes() - dropped.inTable());
    }
}
