package dev.logkv.engine.log.values;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.SegmentId;
import dev.logkv.engine.entry.ValuePointer;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The open segments with values that the tables of a version point to. Immutable. */
public final class ValueSegments {

    public static final ValueSegments NONE = ValueSegments.of(List.of());

    /** Sorted. */
    private final long[] ids;

    /** In the same order. */
    private final ValueSegment[] segments;

    /** Null unless another store object writes the files. */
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

    /** Returns these segments for a read-only store, whose writer may recycle them and its log. */
    public ValueSegments guardedWith(Segment[] log) {
        return new ValueSegments(segments, new RecycleGuard(log));
    }

    /** Returns the guard of a read-only store's log; null for a writable store. */
    public @Nullable RecycleGuard guard() {
        return guard;
    }

    /** Validates what was read from the log, see {@link RecycleGuard#check()}. */
    public void checkNotRecycled() {
        if (guard != null) {
            guard.check();
        }
    }

    /** Also validates what was read from the {@link #value} of an operation. */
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

    /** Returns why a read failed: a recycled log makes reads fail in arbitrary ways. */
    public Throwable causeOf(Throwable failure) {
        try {
            checkNotRecycled();
            return failure;
        } catch (RuntimeException | InternalError cause) {
            return cause;
        }
    }

    /**
     * Returns the segment that the value of a separated operation lies in.
     *
     * @throws LogKVException.Corruption if there is none
     */
    public ValueSegment of(Operation operation) {
        return of(ValuePointer.segment(operation.bytes(), operation.valueOffset()));
    }

    private ValueSegment of(long id) {
        int index = Arrays.binarySearch(ids, id);
        if (index < 0) {
            throw notListed(id);
        }
        return segments[index];
    }

    /**
     * Returns the value of an operation, in a table or here, once all of it is in memory: whoever
     * gets it will not know what to make of a page that cannot be read.
     *
     * @param alone whether nothing that lies next to it will be read soon
     */
    public MemorySegment value(Operation operation, boolean alone) {
        if (operation.isSeparated()) {
            ValueSegment segment = of(operation);
            try {
                return MappedReads.touched(
                        segment.bytes(),
                        segment.offsetOf(operation, alone),
                        operation.valueBytes());
            } finally {
                checkNotRecycled(segment);
            }
        }
        return MappedReads.touched(
                operation.bytes(), operation.valueOffset(), operation.valueBytes());
    }

    /** Returns a copy of the value, as above. */
    public byte[] copyOfValue(Operation operation, boolean alone) {
        if (operation.isSeparated()) {
            ValueSegment segment = of(operation);
            try {
                return Bytes.copy(
                        segment.bytes(),
                        segment.offsetOf(operation, alone),
                        operation.valueBytes());
            } finally {
                checkNotRecycled(segment);
            }
        }
        return Bytes.copy(operation.bytes(), operation.valueOffset(), operation.valueBytes());
    }

    /**
     * Returns that an entry points to a segment that no table says to point to: who wrote that
     * table did not tell the truth.
     */
    public static LogKVException.Corruption notListed(long id) {
        return new LogKVException.Corruption(
                SegmentFiles.name(id),
                0,
                "a table points to this segment, but the manifest does not list it");
    }

    public boolean holds(ValueSegment segment) {
        int index = Arrays.binarySearch(ids, segment.id());
        return index >= 0 && segments[index] == segment;
    }
}
