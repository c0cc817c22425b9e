package dev.logkv.engine.tree.compaction;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.table.PointLookup;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Point and range lookups in runs that are not inputs of a compaction. If a table is corrupt, each
 * method gives the conservative answer: the one that makes the compaction keep more. The lookups
 * verify checksums, because a compaction drops entries based on their results.
 *
 * @param runs the runs to search
 * @param tables returns the open table with a given number
 */
public record RunLookup(List<Run> runs, LongFunction<Table> tables) {

    /** Returns a lookup in the runs that are newer than the given run. */
    public static RunLookup above(Run run, Version version, LongFunction<Table> tables) {
        return new RunLookup(
                version.runs().stream().takeWhile(newer -> newer.id() != run.id()).toList(),
                tables);
    }

    /** Returns a lookup in those of these runs that overlap a table. */
    public RunLookup overlapping(TableMeta table) {
        return new RunLookup(runs.stream().filter(run -> run.overlaps(table)).toList(), tables);
    }

    /**
     * Returns the sequence number of a table's newest entry or range tombstone on a key that a
     * snapshot sees, or 0 if there is none.
     */
    public static long newestIn(Table table, BucketKey key, long snapshot) {
        long written =
                table.find(hash(table, key), key.bucket(), key.key(), snapshot, new Operation());
        return Math.max(written, covering(table, key, snapshot));
    }

    /** Returns whether these runs may contain an entry for a key that a snapshot sees. */
    public boolean mayContain(BucketKey key, long snapshot) {
        return any(key, key, true, table -> contains(table, key, snapshot));
    }

    /** Returns whether a range tombstone covers an entry or any corrupt data in these runs. */
    boolean mayContainAny(RangeDeletion range) {
        return any(
                range.from(),
                range.to(),
                true,
                table -> {
                    table.rangeDeletions(); // throws if the range tombstones are corrupt
                    return table.cursor(range.from(), range.to(), false).next();
                });
    }

    /**
     * Returns whether a read of a key at a snapshot is certain to end in these runs, without
     * reaching older ones.
     */
    public boolean hides(BucketKey key, long snapshot) {
        return any(
                key,
                key,
                false,
                table ->
                        covering(table, key, snapshot) != RangeDeletions.NOT_COVERED
                                || newestIn(table, key, snapshot) > 0);
    }

    /** Returns the entry that a read of a key would find, if it finds one. */
    Optional<Operation> newest(BucketKey key) {
        List<Operation> found = new ArrayList<>();
        any(
                key,
                key,
                false,
                table -> {
                    Operation operation = new Operation();
                    long written = find(table, key, Long.MAX_VALUE, operation);
                    long covering = covering(table, key, Long.MAX_VALUE);
                    if (written != Table.ABSENT && written >= covering) {
                        found.add(operation);
                    }
                    return written != Table.ABSENT || covering != RangeDeletions.NOT_COVERED;
                });
        return found.stream().findFirst();
    }

    /**
     * Returns the parts of a span that are not covered by a range tombstone visible at a snapshot.
     */
    public List<KeySpan> undeleted(KeySpan span, long snapshot) {
        List<RangeDeletion> deletions = new ArrayList<>();
        for (Run run : runs) {
            for (TableMeta table : run.overlapping(span.from(), span.to())) {
                deletions.addAll(deletionsOf(run, table, tables));
            }
        }
        deletions.removeIf(deletion -> deletion.sequence() > snapshot);
        return span.without(deletions);
    }

    /**
     * Returns a table's range tombstones, or none if it is unreadable. The read or compaction that
     * needs the table reports the error.
     */
    public static List<RangeDeletion> deletionsOf(
            Run run, TableMeta table, LongFunction<Table> tables) {
        try {
            return new TableInput(run.id(), table, tables.apply(table.number())).rangeDeletions();
        } catch (LogKVException.Corruption | UncheckedIOException | InternalError e) {
            return List.of();
        }
    }

    private boolean any(BucketKey first, BucketKey last, boolean ifCorrupt, Predicate<Table> test) {
        try {
            for (Run run : runs) {
                for (TableMeta meta : run.overlapping(first, last)) {
                    if (test.test(tables.apply(meta.number()))) {
                        return true;
                    }
                }
            }
            return false;
        } catch (LogKVException.Corruption ignored) {
            return ifCorrupt;
        }
    }

    private static boolean contains(Table table, BucketKey key, long snapshot) {
        return find(table, key, snapshot, new Operation()) != Table.ABSENT;
    }

    private static long covering(Table table, BucketKey key, long snapshot) {
        return table.rangeDeletions().covering(key.bucket(), key.key(), snapshot);
    }

    private static long find(Table table, BucketKey key, long snapshot, Operation view) {
        return table.lookup()
                .find(
                        hash(table, key),
                        PointLookup.UNPROBED,
                        key.bucket(),
                        key.key(),
                        snapshot,
                        view);
    }

    private static long hash(Table table, BucketKey key) {
        return KeyHash.of(table.hashSeed(), key.bucket(), key.key());
    }
}
