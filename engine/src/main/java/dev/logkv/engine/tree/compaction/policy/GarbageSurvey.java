package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.SampledEntry;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableSampler;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableSampler;
import dev.logkv.engine.table.TableSampler.Sample;
import dev.logkv.engine.tree.compaction.Quarantine;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the {@link Garbage} of a store by sampling. Not thread-safe.
 *
 * <p>Each table is sampled once, by bytes and together with the values that it points to. {@link
 * Liveness} then checks the sampled entries against newer runs, the memtables, the clock and the
 * snapshots. That one check covers overwrites, both kinds of deletion and expiry, flushed or not.
 * Since every sampled entry stands for the same number of bytes, the error is a fraction of the
 * table's size, however uneven the values are. Nothing is stored: after a restart, the same files
 * give the same result.
 *
 * <p>The work of one call is limited, so a large store takes several calls. A table keeps its last
 * result meanwhile. That is a lower bound, because garbage stays garbage.
 */
public final class GarbageSurvey {

    /**
     * The target number of sampled entries in the whole store. The per-table minimum and maximum
     * take precedence.
     */
    private static final int STORE_SAMPLE = 1_024;

    private static final int TABLE_SAMPLE_MIN = 16;
    private static final int TABLE_SAMPLE_MAX = 256;
    private static final int MEMTABLE_SAMPLE = 64;

    /** The number of sampled entries that one call checks. */
    private static final int CHECKS_MAX = 16_384;

    /** Sampling a block, which may read from disk, counts as this many checks. */
    private static final int CHECKS_PER_BLOCK = 3;

    /**
     * How long a result stays valid despite unflushed writes, per table in the store. The total is
     * at least {@link Pressure#TICK_MILLIS}. Scaling it with the number of tables keeps the work
     * per second constant.
     */
    private static final long RESULT_MILLIS_PER_TABLE = 8;

    /**
     * The state of a store to measure.
     *
     * @param tables returns the open table with a given number
     * @param memtables the memtables that follow the version
     * @param snapshots sequence numbers of the snapshots, ascending; the last is the newest visible
     *     sequence number
     * @param nowMillis the time against which expiry is checked
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Subject(
            Version version,
            LongFunction<Table> tables,
            List<Memtable> memtables,
            long[] snapshots,
            long nowMillis) {}

    /** What a result depends on, apart from its table and the clock. */
    private record Basis(long log, long newestInTables, int quarantinedRuns, List<Long> snapshots) {

        /** Returns whether the only changes since an earlier basis are unflushed writes. */
        boolean hasTablesOf(Basis before) {
            return log == before.log
                    && newestInTables <= before.newestInTables
                    && quarantinedRuns == before.quarantinedRuns
                    && older().equals(before.older());
        }

        private List<Long> older() {
            return snapshots.subList(0, snapshots.size() - 1);
        }
    }

    /** A table's sample and last result. */
    private static final class Measured {
        @Nullable List<SampledEntry> sample;
        Liveness.Flushed flushed = Liveness.Flushed.NONE;
        TableGarbage garbage = TableGarbage.NONE;
        @Nullable Basis basis;
        long cutEntries;
        long expiryFromMillis;
        long nextExpiryMillis = Garbage.NEVER;
        long millis = Long.MIN_VALUE;
    }

    private record Stale(Run run, TableMeta meta, Measured measured, boolean isOnlyWritten) {}

    private final long hashSeed;
    private Map<Long, Measured> tables = Map.of();

    public GarbageSurvey(long hashSeed) {
        this.hashSeed = hashSeed;
    }

    /**
     * Measures the tables whose results are out of date, oldest result first.
     *
     * @param millis the time of a monotonic clock
     * @param isUrgent whether even recent results must account for the latest writes
     */
    public Garbage measure(Subject subject, long millis, boolean isUrgent, WorkControl control) {
        List<TableMeta> all = new Tree(subject.version()).tables();
        long newest = all.stream().mapToLong(t -> t.properties().sequenceMax()).max().orElse(0);
        Basis basis =
                new Basis(
                        subject.version().log().number(),
                        newest,
                        Quarantine.runs(subject.version()).size(),
                        Arrays.stream(subject.snapshots()).boxed().toList());
        List<Stale> stale = findStale(subject, basis);
        Liveness liveness = new Liveness(subject, hashSeed);
        long storeBytes = all.stream().mapToLong(GarbageSurvey::weightOf).sum();
        long resultMillis = Math.max(Pressure.TICK_MILLIS, RESULT_MILLIS_PER_TABLE * tables.size());
        int checks = 0;
        int updated = 0;
        for (Stale table : stale) {
            Measured measured = table.measured();
            Basis before = measured.basis;
            boolean isFlushed = before == null || before.log() != basis.log();
            boolean isDue =
                    isUrgent
                            || isFlushed
                            || measured.cutEntries != table.meta().cutEntries()
                            || millis - measured.millis >= resultMillis;
            if (isDue && checks < CHECKS_MAX && !control.isStopped()) {
                checks +=
                        table.isOnlyWritten()
                                ? measured.flushed.survivors().size()
                                : update(table, subject, liveness, storeBytes);
                measured.garbage =
                        ifReadable(
                                () -> liveness.withMemtables(measured.flushed), TableGarbage.NONE);
                measured.basis = basis;
                measured.millis = millis;
                updated++;
            } else if (isFlushed) {
                measured.garbage = measured.garbage.afterFlush();
            }
        }
        return result(subject, liveness, updated == stale.size());
    }

    /** Forgets the tables that are gone, and returns those whose results are out of date. */
    private List<Stale> findStale(Subject subject, Basis basis) {
        Map<Long, Measured> listed = new HashMap<>();
        List<Stale> stale = new ArrayList<>();
        for (Run run : Quarantine.activeRuns(subject.version())) {
            for (TableMeta meta : run.tables()) {
                Measured measured = tables.get(meta.number());
                measured = measured == null ? new Measured() : measured;
                listed.put(meta.number(), measured);
                Basis before = measured.basis;
                boolean isOnlyWritten =
                        before != null
                                && basis.hasTablesOf(before)
                                && measured.cutEntries == meta.cutEntries()
                                && subject.nowMillis() >= measured.expiryFromMillis
                                && subject.nowMillis() < measured.nextExpiryMillis;
                if (!isOnlyWritten || !basis.equals(before)) {
                    stale.add(new Stale(run, meta, measured, isOnlyWritten));
                }
            }
        }
        tables = listed;
        // Sort by the age of the result. Ties, as among new tables, are shuffled, so that the
        // tables measured first are representative of the rest.
        stale.sort(
                Comparator.<Stale>comparingLong(table -> table.measured().millis)
                        .thenComparingLong(table -> Long.reverse(table.meta().number())));
        return stale;
    }

    /**
     * Checks a table's sample against the flushed data, drawing the sample first if necessary.
     * Returns the cost, which counts toward {@link #CHECKS_MAX}.
     */
    private int update(Stale stale, Subject subject, Liveness liveness, long storeBytes) {
        TableMeta meta = stale.meta();
        Measured measured = stale.measured();
        List<SampledEntry> known = measured.sample;
        long share = (long) ((double) STORE_SAMPLE * weightOf(meta) / storeBytes);
        int count = Math.clamp(share, TABLE_SAMPLE_MIN, TABLE_SAMPLE_MAX);
        Sample drawn =
                known != null
                        ? new Sample(known, 0)
                        : ifReadable(
                                () ->
                                        TableSampler.sample(
                                                subject.tables().apply(meta.number()), count),
                                Sample.EMPTY);
        List<SampledEntry> sample = drawn.entries();
        measured.sample = sample;
        measured.flushed =
                ifReadable(
                        () -> liveness.ofTables(stale.run(), meta, sample), Liveness.Flushed.NONE);
        measured.cutEntries = meta.cutEntries();
        boolean expires = meta.properties().expiring() > 0;
        measured.expiryFromMillis = expires ? subject.nowMillis() : Long.MIN_VALUE;
        long lastExpiry = meta.properties().expiryMaxMillis();
        measured.nextExpiryMillis =
                Math.min(
                        nextExpiry(sample, subject.nowMillis()),
                        expires && lastExpiry > subject.nowMillis() ? lastExpiry : Garbage.NEVER);
        return sample.size() + CHECKS_PER_BLOCK * drawn.piecesRead();
    }

    private Garbage result(Subject subject, Liveness liveness, boolean isCurrent) {
        Map<Long, TableGarbage> garbage = new HashMap<>();
        long nextExpiry = Garbage.NEVER;
        for (Map.Entry<Long, Measured> table : tables.entrySet()) {
            if (table.getValue().sample != null) {
                garbage.put(table.getKey(), table.getValue().garbage);
                nextExpiry = Math.min(nextExpiry, table.getValue().nextExpiryMillis);
            }
        }
        long visible = subject.snapshots()[subject.snapshots().length - 1];
        long logBytes = 0;
        for (Memtable memtable : subject.memtables()) {
            List<SampledEntry> sample =
                    ifReadable(
                            () -> MemtableSampler.sample(memtable, visible, MEMTABLE_SAMPLE),
                            List.of());
            logBytes += ifReadable(() -> liveness.ofLog(sample), 0L);
            nextExpiry = Math.min(nextExpiry, nextExpiry(sample, subject.nowMillis()));
        }
        return new Garbage(garbage, HiddenTables.of(subject), logBytes, nextExpiry, isCurrent);
    }

    private static long nextExpiry(List<SampledEntry> sample, long nowMillis) {
        long next = Garbage.NEVER;
        for (SampledEntry entry : sample) {
            next = entry.expiryMillis() > nowMillis ? Math.min(next, entry.expiryMillis()) : next;
        }
        return next;
    }

    /** Returns the size of a table's file and of the values that it points to. */
    static long weightOf(TableMeta table) {
        return table.properties().fileBytes()
                + table.references().stream().mapToLong(ValueReference::bytes).sum();
    }

    /**
     * Returns the reader's result, or {@code otherwise} if the data is unreadable. The read, flush
     * or compaction that needs the data reports the error.
     */
    private static <T> T ifReadable(Supplier<T> reader, T otherwise) {
        try {
            return MappedReads.settled(reader);
        } catch (LogKVException.Corruption
                | UncheckedIOException
                | IndexOutOfBoundsException
                | InternalError ignored) {
            return otherwise;
        }
    }
}
