package dev.logkv.engine.tree.version;

import dev.logkv.engine.log.LogAnchor;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state of the LSM tree at one point in time: its sorted runs, its value segments and the start
 * of the log. Immutable.
 *
 * <p>Runs are ordered from newest to oldest: by level, and within a level by descending id. Every
 * operation in a run is newer than every operation on the same key in the runs after it.
 *
 * @param log the start of the log; everything before it is in tables
 * @param nextNumber greater than every table number and run id so far
 * @param runs the sorted runs, newest first
 * @param segments the value segments that the tables point to, ordered by id
 * @param branch {@link #TRUNK}, or the id of an independent copy of a store, such as a checkpoint
 *     or a restored store. Branches use the same sequence numbers for different writes
 */
public record Version(
        LogAnchor log, long nextNumber, List<Run> runs, List<SegmentMeta> segments, UUID branch) {

    /** The branch of a store that is not a copy. On disk: never change. */
    public static final UUID TRUNK = new UUID(0, 0);

    /** The bottom level, which has at most one run. On disk: never change. */
    public static final int BOTTOM = 7;

    public static final Version EMPTY =
            new Version(LogAnchor.FIRST, 1, List.of(), List.of(), TRUNK);

    public Version {
        runs = List.copyOf(runs);
        segments = List.copyOf(segments);
    }

    /**
     * Returns the version that results from an edit. The changes are applied in order, and each
     * must refer only to runs and tables that exist at that point. The order of runs and tables is
     * checked only at the end.
     *
     * @throws IllegalStateException if the edit is invalid for this version, which means a bug or a
     *     corrupt manifest
     */
    public Version apply(Edit edit) {
        VersionBuilder builder = new VersionBuilder(this);
        edit.changes().forEach(builder::apply);
        return builder.build();
    }

    /**
     * Returns whether this version has no evidence that the log was ever started. If so, and the
     * manifest is the store's only file, the store's creation was interrupted. See {@link
     * #withBegunLog}.
     */
    public boolean isNew() {
        return nextNumber == 1 && runs.isEmpty() && log.equals(LogAnchor.FIRST);
    }

    /**
     * Returns this version, marked as having a started log. A {@code nextNumber} of at least 2
     * serves as the mark, so number 1 is skipped.
     */
    Version withBegunLog() {
        return new Version(log, Math.max(2, nextNumber), runs, segments, branch);
    }

    /**
     * Undoes {@link #withBegunLog}: returns a version which records that the log has not been
     * started. Returns this version unchanged if it has runs or the start of its log has advanced.
     */
    Version withLogToBegin() {
        return runs.isEmpty() && log.equals(LogAnchor.FIRST) ? EMPTY.in(branch) : this;
    }

    /** Returns this version with another branch id. */
    public Version in(UUID other) {
        return new Version(log, nextNumber, runs, segments, other);
    }

    /** Returns the run with the given id, or null. */
    public @Nullable Run run(long id) {
        int index = indexOf(id);
        return index < 0 ? null : runs.get(index);
    }

    /** Returns the value segment with the given id, or null. */
    public @Nullable SegmentMeta segment(long id) {
        return segments.stream().filter(segment -> segment.id() == id).findFirst().orElse(null);
    }

    /** Returns the runs of a level, the newest first. */
    public List<Run> level(int level) {
        return runs.stream().filter(run -> run.level() == level).toList();
    }

    /**
     * Returns the runs after the given one: all that may contain older operations on its keys.
     *
     * @throws IllegalArgumentException if there is no such run
     */
    public List<Run> olderThan(long id) {
        int index = indexOf(id);
        if (index < 0) {
            throw new IllegalArgumentException("there is no run " + id);
        }
        return runs.subList(index + 1, runs.size());
    }

    /** Returns the estimated bytes of all table files, without the parts already compacted away. */
    public long liveBytes() {
        return runs.stream().mapToLong(Run::liveBytes).sum();
    }

    /** Returns the number of tables. */
    public int tableCount() {
        return runs.stream().mapToInt(run -> run.tables().size()).sum();
    }

    private int indexOf(long id) {
        for (int i = 0; i < runs.size(); i++) {
            if (runs.get(i).id() == id) {
                return i;
            }
        }
        return -1;
    }
}
