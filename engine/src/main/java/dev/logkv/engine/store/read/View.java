package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.LogVerifier;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.log.values.ValueSegments;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.version.Version;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The immutable set of memtables and sorted runs that a read uses, newest first, like RocksDB's
 * {@code SuperVersion}. Only its cache changes.
 *
 * <p>A long-lived reader, such as a cursor or a zero-copy read, {@linkplain Pin pins} the view so
 * that nothing in it is released. A point read does not pin the view; {@link PointReads} tracks it
 * instead.
 */
public final class View {

    final Memtable[] memtables;

    /** The log segment of each memtable, in the same order. */
    private final Segment[] segments;

    private final Version version;
    final TableRun[] runs;

    /** The value segments that the tables point to. */
    final ValueSegments values;

    /**
     * The key ranges that scans can skip for lack of live keys. Shared by all views of the store.
     */
    final SkipHints hints;

    final ScanCache scanCache = new ScanCache();

    /**
     * Detects that another process has recycled a segment during a read. Null in a writable store.
     */
    final @Nullable RecycleGuard guard;

    public View(
            Memtable[] memtables,
            Segment[] segments,
            Version version,
            TableRun[] runs,
            ValueSegments values,
            SkipHints hints) {
        assert memtables.length == segments.length : "each memtable indexes one segment";
        assert runs.length == version.runs().size() : "the runs must be those of the version";
        this.hints = hints;
        this.memtables = memtables;
        this.segments = segments;
        this.version = version;
        this.runs = runs;
        this.values = values;
        this.guard = values.guard();
    }

    /** Returns a copy of this view with a new active segment and memtable. */
    public View withActive(Segment segment, Memtable memtable) {
        assert segment.header().number() == segments[0].header().number() + 1
                : "segment numbers must be consecutive";
        assert memtable.firstSequence() > active().lastSequence() : "memtables must not overlap";
        int count = memtables.length;
        Memtable[] moreMemtables = new Memtable[count + 1];
        Segment[] moreSegments = new Segment[count + 1];
        moreMemtables[0] = memtable;
        moreSegments[0] = segment;
        System.arraycopy(memtables, 0, moreMemtables, 1, count);
        System.arraycopy(segments, 0, moreSegments, 1, count);
        return new View(moreMemtables, moreSegments, version, runs, values, hints);
    }

    public View replacing(Memtable old, Memtable replacement) {
        Memtable[] changed = memtables.clone();
        for (int i = 0; i < changed.length; i++) {
            if (changed[i] == old) {
                changed[i] = replacement;
            }
        }
        return new View(changed, segments, version, runs, values, hints);
    }

    /**
     * Returns a copy of this view with the tables of a new version, and without the segments that
     * the version has flushed. The active segment is always kept, even if the version's log starts
     * after it. That happens between a bulk load and the following roll of the log.
     */
    public View withTables(Version version, TableRun[] runs, ValueSegments values) {
        assert version.log().number() >= this.version.log().number() : "versions are out of order";
        int kept = memtables.length;
        while (kept > 1 && segments[kept - 1].header().number() < version.log().number()) {
            kept--;
        }
        return new View(
                Arrays.copyOf(memtables, kept),
                Arrays.copyOf(segments, kept),
                version,
                runs,
                values,
                hints);
    }

    /** Returns the memtables, newest first. The caller must not modify the array. */
    public Memtable[] memtables() {
        return memtables;
    }

    /** Returns the log segments, newest first. The caller must not modify the array. */
    public Segment[] segments() {
        return segments;
    }

    public Version version() {
        return version;
    }

    /** Returns a lookup from table number to open table. */
    public LongFunction<Table> tables() {
        Map<Long, Table> tables = new HashMap<>();
        for (TableRun run : runs) {
            for (int i = 0; i < run.count(); i++) {
                tables.put(run.table(i).number(), run.table(i));
            }
        }
        return number -> Objects.requireNonNull(tables.get(number));
    }

    /** Returns the table with a number, or null if this view has none. */
    public @Nullable Table table(long number) {
        for (TableRun run : runs) {
            for (int i = 0; i < run.count(); i++) {
                if (run.table(i).number() == number) {
                    return run.table(i);
                }
            }
        }
        return null;
    }

    /** Returns the value segment with an id, or null if this view has none. */
    public @Nullable ValueSegment valueSegment(long id) {
        return values.find(id);
    }

    public Memtable active() {
        return memtables[0];
    }

    /** Returns whether there are sealed memtables, which wait to be flushed. */
    public boolean hasSealed() {
        return memtables.length > 1;
    }

    /** Returns the log segment with the given number. */
    public Segment segment(long number) {
        return Arrays.stream(segments)
                .filter(segment -> segment.header().number() == number)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("segment " + number + " is not open"));
    }

    /** Returns the total size of the segments that await flushing. */
    public long sealedBytes() {
        long bytes = 0;
        for (int i = 1; i < segments.length; i++) {
            bytes += segments[i].capacity();
        }
        return bytes;
    }

    public Memtable oldestMemtable() {
        return memtables[memtables.length - 1];
    }

    public Segment oldestSegment() {
        return segments[segments.length - 1];
    }

    /** Returns the second-oldest segment. Requires {@link #hasSealed}. */
    public Segment segmentAfterOldest() {
        return segments[segments.length - 2];
    }

    public SkipHints hints() {
        return hints;
    }

    /** Returns how much of the memory budget is in use, in bytes. */
    public long memoryBytes() {
        return Arrays.stream(memtables).mapToLong(Memtable::memoryBytes).sum() + hints.bytes();
    }

    /** Returns the verifier of a memtable's log. */
    LogVerifier verifier(int memtable) {
        return segments[memtable].verifier();
    }

    boolean hasRangeDeletions() {
        boolean any = false;
        for (Memtable memtable : memtables) {
            any |= memtable.hasRangeDeletions();
        }
        for (TableRun run : runs) {
            any |= run.hasRangeDeletions();
        }
        return any;
    }

    /**
     * Returns the greatest sequence number in this view. After a bulk load, that number belongs to
     * a table instead of the active memtable.
     */
    long lastSequence() {
        long last = active().lastSequence();
        for (TableRun run : runs) {
            last = Math.max(last, run.sequenceMax());
        }
        return last;
    }

    public boolean holds(Memtable memtable) {
        return List.of(memtables).contains(memtable);
    }

    public boolean holds(Segment segment) {
        return List.of(segments).contains(segment);
    }

    /** Returns whether this view contains a segment, as a value segment or as part of the log. */
    public boolean holds(ValueSegment segment) {
        return values.holds(segment)
                || Arrays.stream(segments)
                        .anyMatch(inLog -> inLog.header().number() == segment.id());
    }

    public boolean holds(Table table) {
        for (TableRun run : runs) {
            if (run.holds(table)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of sorted runs. */
    public int runCount() {
        return runs.length;
    }
}
