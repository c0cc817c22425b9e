package dev.logkv.engine.version;

import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.ValueReference;
import dev.logkv.engine.log.LogAnchor;
import java.util.List;
import java.util.UUID;

/** One thing that an {@link Edit} changes. */
public sealed interface VersionChange {

    /** Adds an empty run. */
    record AddRun(long id, int level) implements VersionChange {}

    /** Removes a run, which has no tables any more. */
    record RemoveRun(long id) implements VersionChange {}

    /** Marks a run as being merged into another one, or as not being merged if that is 0. */
    record MergeInto(long id, long into) implements VersionChange {}

    /** Adds a table to a run. */
    record AddTable(long run, TableMeta table) implements VersionChange {}

    /** Removes a table from a run. */
    record RemoveTable(long run, long number) implements VersionChange {}

    /**
     * Cuts off the front of a table: nothing before a place is read any more.
     *
     * @param cutEntries how many entries lie before that place
     * @param cutReferences what these entries point to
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

    /** Adds a segment that tables point to. It leaves the version with the last such table. */
    record AddSegment(long id, long fileBytes) implements VersionChange {}

    /** Moves the beginning of the log forwards: everything before it is in tables. */
    record MoveLog(LogAnchor anchor) implements VersionChange {}

    /** Says that this is a copy of a store, which goes on by itself. */
    record Branch(UUID id) implements VersionChange {}
}
