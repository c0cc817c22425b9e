package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.SampledEntry;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableSampler;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.tree.compaction.Quarantine;
import dev.logkv.engine.tree.compaction.RunLookup;
import dev.logkv.engine.tree.compaction.Stripes;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.compaction.policy.TableGarbage.Bytes;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Decides which sampled entries are garbage, by looking up their keys in newer data. An entry
 * counts only if {@code Retention} would drop it. So a rewrite always removes the garbage that
 * caused it, and rewriting terminates.
 */
final class Liveness {

    private final Version version;
    private final LongFunction<Table> tables;
    private final List<Memtable> memtables;
    private final long hashSeed;
    private final Stripes stripes;
    private final long nowMillis;

    Liveness(GarbageSurvey.Subject subject, long hashSeed) {
        this.version = subject.version();
        this.tables = subject.tables();
        this.memtables = subject.memtables();
        this.hashSeed = hashSeed;
        this.stripes = new Stripes(subject.snapshots());
        this.nowMillis = subject.nowMillis();
    }

    /**
     * The garbage of a table, not counting entries that only memtables overwrite or delete.
     * Unflushed writes do not change it.
     *
     * @param survivors the sampled entries that are not entirely garbage, each weighted by its live
     *     part
     */
    record Flushed(Bytes own, Bytes shadowed, List<SampledEntry> survivors) {

        static final Flushed NONE = new Flushed(Bytes.NONE, Bytes.NONE, List.of());
    }

    /**
     * Estimates a table's garbage by checking its sample for expiry, and for newer versions in the
     * table itself and in newer runs.
     */
    Flushed ofTables(Run run, TableMeta meta, List<SampledEntry> sample) {
        TableProperties properties = meta.properties();
        Table table = tables.apply(meta.number());
        RunLookup newer = RunLookup.above(run, version, tables).overlapping(meta);
        boolean hasVersions = properties.deadBytes() > 0 || properties.rangeDeletions() > 0;
        boolean keepsTombstones = Tree.overlapsAny(Quarantine.runs(version), meta);
        long cut = properties.fileBytes() - meta.liveBytes();
        boolean dropsDeletions = !keepsTombstones && stripes.of(properties.sequenceMax()) == 0;
        long deletions = dropsDeletions ? TableSampler.rangeDeletionBytes(table) : 0;
        Bytes own = new Bytes(Math.min(cut + deletions, properties.fileBytes()), 0);
        Bytes shadowed = Bytes.NONE;
        List<SampledEntry> survivors = new ArrayList<>();
        for (SampledEntry entry : sample) {
            int stripe = stripes.of(entry.sequence());
            if (stripe == stripes.count() || entry.key().compareTo(meta.first()) < 0) {
                continue;
            }
            long snapshot = stripes.end(stripe);
            if (hasVersions
                    && RunLookup.newestIn(table, entry.key(), snapshot) > entry.sequence()) {
                own = own.plus(bytes(entry, entry.bytes()));
                continue;
            }
            long dead = 0;
            if (entry.expiryMillis() <= nowMillis) {
                boolean isDropped = stripe == 0 ? !keepsTombstones : shadowsNothing(entry, stripe);
                dead = isDropped ? entry.bytes() : entry.valueBytes();
                own = own.plus(bytes(entry, dead));
            }
            if (dead < entry.bytes() && newer.hides(entry.key(), snapshot)) {
                shadowed = shadowed.plus(bytes(entry, entry.bytes() - dead));
            } else if (dead < entry.bytes()) {
                survivors.add(dead == 0 ? entry : entry.scaled(1 - (double) dead / entry.bytes()));
            }
        }
        return new Flushed(own, shadowed, survivors);
    }

    /**
     * Returns a table's total garbage, by adding the sampled entries that the memtables overwrite
     * or delete.
     */
    TableGarbage withMemtables(Flushed flushed) {
        Bytes own = flushed.own();
        Bytes shadowed = flushed.shadowed();
        Bytes unflushed = Bytes.NONE;
        for (SampledEntry entry : flushed.survivors()) {
            if (isHiddenByMemtable(entry)) {
                unflushed = unflushed.plus(bytes(entry, entry.bytes()));
            }
        }
        return new TableGarbage(own, shadowed, unflushed);
    }

    /** Returns the garbage in the log, given a sample of a memtable. */
    long ofLog(List<SampledEntry> sample) {
        long bytes = 0;
        for (SampledEntry entry : sample) {
            if (isHiddenByMemtable(entry)) {
                bytes += entry.bytes();
            } else if (entry.expiryMillis() <= nowMillis) {
                bytes += entry.valueBytes();
            }
        }
        return bytes;
    }

    /** Returns whether a tombstone that is newer than a snapshot can be dropped. */
    private boolean shadowsNothing(SampledEntry entry, int stripe) {
        return Quarantine.runs(version).isEmpty()
                && !new RunLookup(version.runs(), tables)
                        .mayContain(entry.key(), stripes.end(stripe - 1));
    }

    private boolean isHiddenByMemtable(SampledEntry entry) {
        long snapshot = stripes.end(stripes.of(entry.sequence()));
        BucketKey key = entry.key();
        long hash = KeyHash.of(hashSeed, key.bucket(), key.key());
        long sequence = entry.sequence();
        for (Memtable memtable : memtables) {
            if (memtable.findSequence(hash, key.bucket(), key.key(), snapshot) > sequence
                    || (memtable.hasRangeDeletions()
                            && memtable.rangeDeletions()
                                            .covering(key.bucket(), key.key(), sequence, snapshot)
                                    > sequence)) {
                return true;
            }
        }
        return false;
    }

    private static Bytes bytes(SampledEntry entry, long bytes) {
        return entry.isSeparated() ? new Bytes(0, bytes) : new Bytes(bytes, 0);
    }
}
