package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;
import org.apache.kafka.streams.processor.internals.metrics.TaskMetrics;
import org.jspecify.annotations.Nullable;

/**
 * The stream time of a window, session or versioned store, and the slices that hold its entries.
 * Stream time is the highest record timestamp seen. Slices are fixed-length time partitions, like
 * the segments of Kafka's RocksDB stores. One thread writes; any number read.
 *
 * <p>As in those stores and in the operators, stream time is not persistent: it starts at -1
 * whenever the store is opened. A record with a timestamp far in the future therefore makes current
 * records count as expired only until the next restart.
 */
final class TimeSlices {

    private final TimedKeys keys;
    private final Retention retention;
    private final boolean hasTimeIndex;

    /** The slices that may have entries. Gaps between them can be billions of slices wide. */
    private final NavigableSet<Long> slices = new ConcurrentSkipListSet<>();

    private @Nullable Sensor droppedRecords;

    private volatile long streamTime = -1;

    /** All entries before this time were removed since the store was opened. */
    private volatile long removedTo;

    TimeSlices(TimedKeys keys, Retention retention, boolean hasTimeIndex) {
        this.keys = keys;
        this.retention = retention;
        this.hasTimeIndex = hasTimeIndex;
    }

    /** Finds the slices of a bucket, with one seek for each. */
    void open(TaskBucket bucket) {
        StateStoreContext context = bucket.context();
        // Use the same dropped-records sensor as Kafka's operators. Only an internal API exposes
        // it.
        droppedRecords =
                TaskMetrics.droppedRecordsSensor(
                        Thread.currentThread().getName(),
                        context.taskId().toString(),
                        (StreamsMetricsImpl) context.metrics());
        streamTime = -1;
        removedTo = 0;
        slices.clear();
        for (long next = 0; ; next = slices.last() + 1) {
            try (Scan scan = bucket.scan(TimedKeys.from(next), IsolationLevel.READ_COMMITTED)) {
                if (!scan.next()) {
                    return;
                }
                slices.add(TimedKeys.sliceOf(scan.key()));
            }
        }
    }

    Retention retention() {
        return retention;
    }

    /** Returns the latest time seen since the store was opened, or -1. */
    long streamTime() {
        return streamTime;
    }

    /** Advances stream time, unless it is later already. */
    void observe(long time) {
        if (time > streamTime) {
            streamTime = time;
        }
    }

    /** Returns the earliest time that has not expired. */
    long earliest() {
        return retention.earliest(streamTime);
    }

    /** Returns the earliest time that can still have entries, though they may have expired. */
    long earliestKept() {
        return removedTo;
    }

    /** Whether an entry of this time can be stored: its slice has not expired as a whole. */
    boolean isLive(long time) {
        return time >= retention.earliestKept(streamTime);
    }

    /** Counts a late record in Kafka's dropped-records metric. */
    void countDropped() {
        if (droppedRecords != null) {
            droppedRecords.record();
        }
    }

    /** Registers the slice of a time. Call it before writing an entry with that time. */
    void add(long time) {
        slices.add(keys.sliceOf(time));
    }

    /** Forgets the slices that have expired, and returns the ranges to delete for them, if any. */
    List<Range> expire() {
        long kept = retention.earliestKept(streamTime);
        if (kept <= removedTo) {
            return List.of();
        }
        removedTo = kept;
        NavigableSet<Long> expired = slices.headSet(keys.sliceOf(kept), false);
        if (expired.isEmpty()) {
            return List.of();
        }
        expired.clear();
        Range entries = Range.to(TimedKeys.startOf(keys.sliceOf(kept)));
        return hasTimeIndex ? List.of(entries, TimeIndex.between(0, kept - 1)) : List.of(entries);
    }

    /**
     * Returns one range per slice. Together they cover all entries within the key and time bounds,
     * and possibly others.
     *
     * @see TimedKeys#range
     */
    Iterator<Range> ranges(
            @Nullable Bytes from,
            @Nullable Bytes to,
            long earliest,
            long latest,
            boolean isForward) {
        if (latest < earliest) {
            return Collections.emptyIterator();
        }
        List<Long> found =
                new ArrayList<>(
                        slices.subSet(keys.sliceOf(earliest), true, keys.sliceOf(latest), true));
        return (isForward ? found : found.reversed())
                .stream()
                        .map(slice -> keys.range(slice, from, to, earliest, latest))
                        .map(range -> isForward ? range : range.reversed())
                        .iterator();
    }
}
