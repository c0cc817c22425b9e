package dev.logkv.engine.read;

import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.log.values.ValueSegments;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.version.Version;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a read looks at: the memtables of a store and its tables, the newest first. Immutable but
 * for its pins.
 *
 * <p>Whoever stays long, a cursor or a function that is given a value in place, pins the view, and
 * then nothing in it is released. {@link PointReads} are counted instead.
 */
public final class View {

    final Memtable[] memtables;

    /** What the memtables are indexes over, in the same order. */
    private final Segment[] segments;

    private final Version version;
    final TableRun[] runs;

    /** What the tables point to. */
    final ValueSegments values;

    /** Shared with the store's earlier and later views. */
    final SkipHints hints;

    /** Null in a writable store. */
    final @Nullable RecycleGuard guard;

    /** How many hold this view: whoever pinned it, and the store while it is the present one. */
    private final AtomicInteger pins = new AtomicInteger(1);

    public View(
            Memtable[] memtables,
            Segment[] segments,
            Version version,
            TableRun[] runs,
            ValueSegments values,
            SkipHints hints) {
        this.hints = hints;
        this.memtables = memtables;
        this.segments = segments;
        this.version = version;
        this.runs = runs;
        this.values = values;
        this.guard = values.guard();
    }

    /** Returns this view with another active segment, and the index over it. */
    public View withActive(Segment segment, Memtable memtable) {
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
     * Returns this view with other tables, and without the segments that those have made needless.
     * The active one stays: after a bulk load the log is about to go on in the next one.
     */
    public View withTables(Version version, TableRun[] runs, ValueSegments values) {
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

    /** Not copied; not to be changed. */
    public Memtable[] memtables() {
        return memtables;
    }

    /** Not copied; not to be changed. */
    public Segment[] segments() {
        return segments;
    }

    public Version version() {
        return version;
    }

    /** Returns the open tables of the version, by their numbers. */
    public LongFunction<Table> tables() {
        Map<Long, Table> tables = new HashMap<>();
        for (TableRun run : runs) {
            for (int i = 0; i < run.count(); i++) {
                tables.put(run.table(i).number(), run.table(i));
            }
        }
        return number -> Objects.requireNonNull(tables.get(number));
    }

    public Memtable active() {
        return memtables[0];
    }

    /** Returns whether there are sealed memtables, which wait to be flushed. */
    public boolean hasSealed() {
        return memtables.length > 1;
    }

    /** Returns the segment of the log with a number. */
    public Segment segment(long number) {
        return Arrays.stream(segments)
                .filter(segment -> segment.header().number() == number)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("segment " + number + " is not open"));
    }

    public Memtable oldestMemtable() {
        return memtables[memtables.length - 1];
    }

    public Segment oldestSegment() {
        return segments[segments.length - 1];
    }

    /** Returns the segment with which the log goes on after the oldest one, which is sealed. */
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

    /** Returns the greatest sequence number so far. After a bulk load it is in a table. */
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

    /** Returns whether somebody may read values in a segment, or its log. */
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

    /** Keeps everything in this view, unless it is too late for that. */
    boolean tryPin() {
        int present = pins.get();
        while (present > 0) {
            if (pins.compareAndSet(present, present + 1)) {
                return true;
            }
            present = pins.get();
        }
        return false;
    }

    /** Lets go of this view; returns whether nobody holds it any more. */
    boolean unpin() {
        return pins.decrementAndGet() == 0;
    }
}
