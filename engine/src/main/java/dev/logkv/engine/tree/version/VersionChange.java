package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.log.LogAnchor;
import java.util.List;
import java.util.UUID;

/** One change within a version {@link Edit}. */
public sealed interface VersionChange {

    /** Adds an empty run. */
    record AddRun(long id, int level) implements VersionChange {}

    /** Removes a run, which must be empty. */
    record RemoveRun(long id) implements VersionChange {}

    /** Marks a run as being compacted into another run, or clears the mark if {@code into} is 0. */
    record MergeInto(long id, long into) implements VersionChange {}

    /** Adds a table to a run. */
    record AddTable(long run, TableMeta table) implements VersionChange {}

    /** Removes a table from a run. */
    record RemoveTable(long run, long number) implements VersionChange {}

    /**
     * Cuts off the front of a table: entries before {@code from} are no longer read.
     *
     * @param cutEntries the number of entries before {@code from}
     * @param cutReferences the value references of those entries
     */
    record CutTable(
            long run,
            long number,
            BucketKey from,
            long cutEntries,
            List<ValueReference> cutReferences)
            implements VersionChange {

        public CutTable {
            cutReferences = List.copyOf(cutReferences);
        }
    }

    /** Adds a value segment. It is removed implicitly when no table points to it any more. */
    record AddSegment(long id, long fileBytes) implements VersionChange {}

    /** Advances the start of the log. Everything before the new start is in tables. */
    record MoveLog(LogAnchor anchor) implements VersionChange {}

    /** Marks the store as an independent copy of another store; see {@link Version#branch()}. */
    record Branch(UUID id) implements VersionChange {}
}
