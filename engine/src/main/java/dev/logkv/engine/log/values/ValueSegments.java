package dev.logkv.engine.log.values;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The open value log files that a version's tables point to. Resolves value pointers. Immutable.
 */
public final class ValueSegments {

    public static final ValueSegments NONE = ValueSegments.of(List.of());

    /** The segment ids in ascending order. */
    private final long[] ids;

    /** Parallel to {@link #ids}. */
    private final ValueSegment[] segments;

    /** Detects log segments that the writer has recycled. Null unless the store is read-only. */
    private final @Nullable RecycleGuard guard;

    private ValueSegments(ValueSegment[] segments, @Nullable RecycleGuard guard) {
        this.guard = guard;
        this.segments = segments;
        this.ids = Arrays.stream(segments).mapToLong(ValueSegment::id).toArray();
    }

    public static ValueSegments of(Collection<ValueSegment> segments) {
        return new ValueSegments(
                segments.stream()
                        .sorted((a, b) -> Long.compare(a.id(), b.id()))
                        .toArray(ValueSegment[]::new),
                null);
    }

    /**
     * Returns a copy for a read-only store, which detects when the writing process recycles one of
     * these segments or of the given log segments.
     */
    public ValueSegments guardedWith(Segment[] log) {
        return new ValueSegments(segments, new RecycleGuard(log));
    }

    /** Returns the segment with an id, or null. */
    public @Nullable ValueSegment find(long id) {
        int index = Arrays.binarySearch(ids, id);
        return index < 0 ? null : segments[index];
    }

    /** Returns the guard of a read-only store's log; null for a writable store. */
    public @Nullable RecycleGuard guard() {
        return guard;
    }

    /** Throws if the writer has recycled a log segment; see {@link RecycleGuard#check()}. */
    public void checkNotRecycled() {
        if (guard != null) {
            guard.check();
        }
    }

    /**
     * Like {@link #checkNotRecycled()}, but also checks the segment that contains the operation's
     * value.
     */
    public void checkNotRecycled(Operation operation) {
        if (guard != null) {
            guard.check();
            if (operation.isSeparated()) {
                checkNotRecycled(of(operation));
            }
        }
    }

    private void checkNotRecycled(ValueSegment segment) {
        if (guard != null && SegmentId.isOfLog(segment.id())) {
            RecycleGuard.check(segment.bytes(), segment.id());
        }
    }

    /**
     * Returns the exception for a recycled segment if the writer has recycled one, and otherwise
     * the given failure. Reads of a recycled segment can fail in arbitrary ways.
     */
    public Throwable causeOf(Throwable failure) {
        try {
            checkNotRecycled();
            return failure;
        } catch (RuntimeException | InternalError cause) {
            return cause;
        }
    }

    /**
     * Returns the segment that contains the value of a separated operation.
     *
     * @throws LogKVException.Corruption if the version has no such segment
     */
    public ValueSegment of(Operation operation) {
        return of(ValuePointer.segment(operation.valueMemory(), operation.valueOffset()));
    }

    private ValueSegment of(long id) {
        ValueSegment segment = find(id);
        if (segment == null) {
            throw notListed(id);
        }
        return segment;
    }

    /**
     * Returns an operation's value, inline or separated, as a slice of the mapping or of a copy.
     * All of its pages are touched first, because the recipient cannot handle a fault on an
     * unreadable page.
     *
     * @param alone true if neighboring values will not be read soon, so readahead is useless
     */
    public MemorySegment value(Operation operation, boolean alone) {
        if (operation.isSeparated()) {
            ValueSegment segment = of(operation);
            try {
                byte[] cached = alone ? segment.cachedCopy(operation) : null;
                if (cached != null) {
                    return MemorySegment.ofArray(cached).asReadOnly();
                }
                return MappedReads.touched(
                        segment.bytes(),
                        segment.offsetOf(operation, alone),
                        operation.valueBytes());
            } finally {
                checkNotRecycled(segment);
            }
        }
        return MappedReads.touched(
                operation.valueMemory(), operation.valueOffset(), operation.valueBytes());
    }

    /**
     * Reads an operation's value from the disk, like {@code value(operation, true)}, but without
     * returning the value or touching each of its mapped pages.
     */
    public void load(Operation operation) {
        operation.loadValue();
        if (operation.isSeparated()) {
            ValueSegment segment = of(operation);
            try {
                if (segment.cachedCopy(operation) == null) {
                    segment.load(operation);
                }
            } finally {
                checkNotRecycled(segment);
            }
        }
    }

    /** Returns a copy of the {@link #value} of an operation. */
    public byte[] copyOfValue(Operation operation, boolean alone) {
        if (operation.isSeparated()) {
            ValueSegment segment = of(operation);
            try {
                byte[] cached = alone ? segment.cachedCopy(operation) : null;
                if (cached != null) {
                    return cached;
                }
                return segment.verifiedCopy(operation, alone);
            } finally {
                checkNotRecycled(segment);
            }
        }
        return operation.copyOfValue();
    }

    /**
     * Returns the exception for a value pointer into a segment that the version does not list. It
     * means that the table's recorded segment references are wrong.
     */
    public static LogKVException.Corruption notListed(long id) {
        return new LogKVException.Corruption(
                SegmentFiles.name(id),
                0,
                "a table points to this segment, but the manifest does not list it");
    }

    public boolean holds(ValueSegment segment) {
        return find(segment.id()) == segment;
    }
}
