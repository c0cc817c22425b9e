package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.internals.WithRetentionPeriod;
import org.jspecify.annotations.Nullable;

/**
 * The base class of window and session stores: time-sliced storage, expiry, and reads in key or
 * time order.
 */
abstract class TimedStore extends LogKVStateStore implements WithRetentionPeriod {

    final TimedKeys keys;
    final TimeSlices time;

    /** The time index, or null if the store's operator does not read by time range. */
    private final @Nullable TimeIndex index;

    /**
     * Creates a store.
     *
     * @param suffixBytes the number of bytes after the user's key in a changelog key; see {@link
     *     TimedKeys}
     */
    TimedStore(TimedSupplier settings, int suffixBytes) {
        this(settings, new TimedKeys(settings.segmentIntervalMs(), suffixBytes));
    }

    private TimedStore(TimedSupplier settings, TimedKeys keys) {
        super(settings.name(), new Layout(settings.values(), keys, settings.isReadByTime()));
        this.keys = keys;
        this.time = new TimeSlices(keys, settings.retention(), settings.isReadByTime());
        this.index = settings.isReadByTime() ? new TimeIndex(keys) : null;
    }

    /** Creates a read-only view. */
    TimedStore(TimedStore store, IsolationLevel level) {
        super(store, level);
        this.keys = store.keys;
        this.time = store.time;
        this.index = store.index;
    }

    /**
     * Stores a value, or removes the key if the value is null. Drops the write if its slice has
     * expired.
     */
    final void store(byte[] changelogKey, byte @Nullable [] value) {
        long timestamp = keys.timeOf(changelogKey);
        time.observe(timestamp);
        if (!time.isLive(timestamp)) {
            time.countDropped();
            return;
        }
        TaskBucket bucket = bucket();
        bucket.expire(time.expire());
        time.add(timestamp);
        write(changelogKey, value);
        bucket.advancePosition();
    }

    /** Writes an entry and its index entry atomically. */
    final void write(byte[] changelogKey, byte @Nullable [] value) {
        if (index == null) {
            bucket().put(keys.stored(changelogKey), value);
        } else {
            bucket().putAll(rows -> addTo(rows, changelogKey, value));
        }
    }

    private void addTo(Rows rows, byte[] changelogKey, byte @Nullable [] value) {
        byte[] storedKey = keys.stored(changelogKey);
        rows.put(storedKey, value);
        if (index != null) {
            rows.put(index.indexKey(storedKey), value == null ? null : TimeIndex.VALUE);
        }
    }

    @Override
    final void restore(Collection<ConsumerRecord<byte[], byte[]>> records, TaskBucket into) {
        records.forEach(record -> time.observe(keys.timeOf(record.key())));
        List<ConsumerRecord<byte[], byte[]>> live =
                records.stream().filter(record -> time.isLive(keys.timeOf(record.key()))).toList();
        live.forEach(record -> time.add(keys.timeOf(record.key())));
        into.restore(
                live,
                time.expire(),
                rows -> live.forEach(record -> addTo(rows, record.key(), record.value())));
    }

    /**
     * The key and time bounds of a read, all inclusive.
     *
     * @param from the smallest key, or null
     * @param to the largest key, or null
     * @param earliest the earliest time, 0 or more
     * @param latest the latest time
     */
    record Selection(@Nullable Bytes from, @Nullable Bytes to, long earliest, long latest) {}

    /**
     * Returns a selection ordered by slice, key and time, as Kafka's key-ordered caches expect.
     *
     * @param convert converts a stored key to the iterator's key, or returns null to skip it
     */
    final <K> Entries.Source<K> byKey(
            Selection wanted, boolean isForward, Function<byte[], @Nullable K> convert) {
        Bytes from = wanted.from();
        return new Entries.Scans<>(
                KeyBounds.areInverted(from, wanted.to())
                        ? Collections.emptyIterator()
                        : ranges(wanted, isForward),
                from != null && from.equals(wanted.to()),
                reader(wanted, convert));
    }

    private Iterator<Range> ranges(Selection wanted, boolean isForward) {
        return time.ranges(
                wanted.from(), wanted.to(), wanted.earliest(), wanted.latest(), isForward);
    }

    private <K> Function<Scan, @Nullable KeyValue<K, byte[]>> reader(
            Selection wanted, Function<byte[], @Nullable K> convert) {
        Predicate<byte[]> isWanted = filter(wanted);
        return scan -> {
            K key = isWanted.test(scan.key()) ? convert.apply(scan.key()) : null;
            return key == null ? null : new KeyValue<>(key, scan.value());
        };
    }

    /**
     * Returns all entries of a time range in the order of {@link #byKey}. If the range is shorter
     * than a slice, the time index, if any, finds them without a scan of the slice.
     */
    final <K> Entries.Source<K> timesByKey(
            long earliest, long latest, boolean isForward, Function<byte[], @Nullable K> convert) {
        Selection wanted = new Selection(null, null, earliest, latest);
        TimeIndex times = index;
        if (times == null || latest < earliest || latest - earliest >= keys.sliceMillis()) {
            return byKey(wanted, isForward, convert);
        }
        Range range = TimeIndex.between(earliest, latest);
        SortedKeys sorted =
                new SortedKeys(
                        sink -> forEachKey(range, key -> sink.accept(times.storedKey(key))),
                        isForward);
        return lookUps(sorted, UnaryOperator.identity(), convert);
    }

    /** Returns a selection in time order, for a store without an index: scans its slices. */
    private <K> Entries.Source<K> sortedByTime(
            Selection wanted, boolean isForward, Function<byte[], @Nullable K> convert) {
        TimeIndex order = new TimeIndex(keys);
        Predicate<byte[]> isWanted = filter(wanted);
        SortedKeys sorted =
                new SortedKeys(
                        sink -> {
                            Consumer<byte[]> select =
                                    key -> {
                                        if (isWanted.test(key)) {
                                            sink.accept(order.indexKey(key));
                                        }
                                    };
                            ranges(wanted, true)
                                    .forEachRemaining(range -> forEachKey(range, select));
                        },
                        isForward);
        return lookUps(sorted, order::storedKey, convert);
    }

    private <K> Entries.Source<K> lookUps(
            Iterator<byte[]> sorted,
            UnaryOperator<byte[]> storedKeyOf,
            Function<byte[], @Nullable K> convert) {
        return new Entries.LookUps<>(sorted, key -> entry(storedKeyOf.apply(key), convert));
    }

    /**
     * Returns an entry, or null if {@code convert} skips it or it was removed since its key was
     * read.
     */
    private <K> @Nullable KeyValue<K, byte[]> entry(
            byte[] storedKey, Function<byte[], @Nullable K> convert) {
        K key = convert.apply(storedKey);
        byte[] value = key == null ? null : bucket().get(storedKey, level);
        return key == null || value == null ? null : new KeyValue<>(key, value);
    }

    private void forEachKey(Range range, Consumer<byte[]> action) {
        try (Scan scan = bucket().scan(range, level)) {
            while (scan.next()) {
                action.accept(scan.key());
            }
        }
    }

    /** Returns a selection in the order of the {@link TimeIndex}, even if the store has none. */
    final <K> Entries.Source<K> byTime(
            Selection wanted, boolean isForward, Function<byte[], @Nullable K> convert) {
        TimeIndex order = index;
        if (wanted.latest() < wanted.earliest()) {
            return byKey(wanted, isForward, convert);
        }
        if (order == null) {
            return sortedByTime(wanted, isForward, convert);
        }
        Range range = TimeIndex.between(wanted.earliest(), wanted.latest());
        Predicate<byte[]> isWanted = filter(wanted);
        return new Entries.Scans<>(
                KeyBounds.areInverted(wanted.from(), wanted.to())
                        ? Collections.emptyIterator()
                        : List.of(isForward ? range : range.reversed()).iterator(),
                /* isOneKey= */ false,
                scan -> {
                    byte[] storedKey = order.storedKey(scan.key());
                    return isWanted.test(storedKey) ? entry(storedKey, convert) : null;
                });
    }

    private Predicate<byte[]> filter(Selection wanted) {
        return storedKey -> {
            long timestamp = keys.timeOf(storedKey);
            return timestamp >= wanted.earliest()
                    && timestamp <= wanted.latest()
                    && keys.isWithin(wanted.from(), wanted.to(), storedKey);
        };
    }

    @Override
    final void opened(TaskBucket opened) {
        time.open(opened);
    }

    @Override
    public final long retentionPeriod() {
        return time.retention().millis();
    }
}
