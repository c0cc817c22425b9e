package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.VersionKeys.LATEST;
import static java.util.Objects.requireNonNull;

import dev.logkv.kafka.streams.VersionKeys.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.query.MultiVersionedKeyQuery;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.ResultOrder;
import org.apache.kafka.streams.query.VersionedKeyQuery;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.VersionedRecord;
import org.apache.kafka.streams.state.VersionedRecordIterator;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka Streams versioned store, which returns a key's value as of any time within the history
 * retention. See {@link VersionKeys} for the encoding.
 *
 * <p>One thread writes; any number read. Readers check the latest version before the history, so a
 * version that is superseded concurrently is still found in the history.
 */
final class LogKVVersionedStore extends LogKVStateStore
        implements VersionedKeyValueStore<Bytes, byte[]> {

    private final VersionKeys keys;
    private final TimeSlices time;

    LogKVVersionedStore(String name, Retention retention) {
        this(name, retention, VersionKeys.of(retention));
    }

    private LogKVVersionedStore(String name, Retention retention, VersionKeys keys) {
        super(name, new Layout(ValueFormat.PLAIN, keys.keys(), /* hasTimeIndex= */ false));
        this.keys = keys;
        this.time = new TimeSlices(keys.keys(), retention, /* hasTimeIndex= */ false);
    }

    private LogKVVersionedStore(LogKVVersionedStore store, IsolationLevel level) {
        super(store, level);
        this.keys = store.keys;
        this.time = store.time;
    }

    @Override
    public VersionedKeyValueStore<Bytes, byte[]> readOnly(IsolationLevel isolationLevel) {
        return new LogKVVersionedStore(this, isolationLevel);
    }

    @Override
    void opened(TaskBucket opened) {
        time.open(opened);
    }

    @Override
    public long put(Bytes key, byte @Nullable [] value, long timestamp) {
        requireNonNull(key, "key");
        TaskBucket bucket = bucket();
        long end = PUT_RETURN_CODE_NOT_PUT;
        if (isTooOld(timestamp)) {
            time.countDropped();
        } else {
            time.observe(timestamp);
            bucket.expire(time.expire());
            Change change = change(key, value, timestamp);
            bucket.putAll(change.rows());
            end = change.end();
        }
        bucket.advancePosition();
        return end;
    }

    // Kafka's interface lacks a nullness annotation.
    @SuppressWarnings("NullAway")
    @Override
    public @Nullable VersionedRecord<byte[]> delete(Bytes key, long timestamp) {
        requireNonNull(key, "key");
        if (isTooOld(timestamp)) {
            // As in Kafka's store, a dropped delete does not advance the input position.
            time.countDropped();
            return null;
        }
        VersionedRecord<byte[]> old = get(key, timestamp);
        put(key, null, timestamp);
        return old;
    }

    @Override
    void restore(Collection<ConsumerRecord<byte[], byte[]>> records, TaskBucket into) {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (!isTooOld(record.timestamp())) {
                time.observe(record.timestamp());
                Change change =
                        change(Bytes.wrap(record.key()), record.value(), record.timestamp());
                into.restore(List.of(record), time.expire(), change.rows());
            }
        }
    }

    private boolean isTooOld(long timestamp) {
        return timestamp < earliest();
    }

    /**
     * The effect of inserting a version.
     *
     * @param end the new version's valid-to time
     * @param rows writes the changed entries
     */
    private record Change(long end, Consumer<Rows> rows) {}

    /**
     * Computes the writes that insert a version which is valid from {@code start}.
     *
     * @param value the version's value, or null for a deletion
     */
    private Change change(Bytes key, byte @Nullable [] value, long start) {
        Version latest = latest(key);
        Version at = latest != null && latest.start() <= start ? latest : firstAfter(key, start);
        // The version that is valid at start. The new one truncates or replaces it.
        Version split = at != null && at.start() <= start ? at : null;
        Version next = at == null ? latest : at;
        long end = split != null ? split.end() : next == null ? LATEST : next.start();
        time.add(start);
        if (end != LATEST) {
            time.add(end);
        }
        return new Change(
                end,
                rows -> {
                    if (split != null && split.start() < start) {
                        rows.put(
                                keys.ofVersion(key, start),
                                VersionKeys.row(
                                        split.start(), split.isDeletion() ? null : split.value()));
                    }
                    if (value != null || end != LATEST) {
                        // An existing deletion entry with the same timestamp need not be removed.
                        // It only marks a version boundary, and the new version starts at that time
                        // too.
                        rows.put(keys.ofVersion(key, end), VersionKeys.row(start, value));
                        return;
                    }
                    if (split != null) {
                        rows.put(keys.ofVersion(key, end), null);
                    }
                    rows.put(keys.ofDeletion(key, start), new byte[0]);
                });
    }

    // Kafka's interface lacks a nullness annotation.
    @SuppressWarnings("NullAway")
    @Override
    public @Nullable VersionedRecord<byte[]> get(Bytes key) {
        Version latest = latest(requireNonNull(key, "key"));
        return latest == null ? null : record(latest);
    }

    // Kafka's interface lacks a nullness annotation.
    @SuppressWarnings("NullAway")
    @Override
    public @Nullable VersionedRecord<byte[]> get(Bytes key, long asOfTimestamp) {
        Version latest = latest(requireNonNull(key, "key"));
        if (latest != null && latest.start() <= asOfTimestamp) {
            return record(latest);
        }
        Version old = asOfTimestamp < earliest() ? null : firstAfter(key, asOfTimestamp);
        return old == null || old.isDeletion() || old.start() > asOfTimestamp ? null : record(old);
    }

    /** Returns the earliest time within the history retention. */
    private long earliest() {
        return Math.max(0, time.streamTime() - time.retention().millis());
    }

    private static VersionedRecord<byte[]> record(Version version) {
        return version.end() == LATEST
                ? new VersionedRecord<>(version.value(), version.start())
                : new VersionedRecord<>(version.value(), version.start(), version.end());
    }

    private @Nullable Version latest(Bytes key) {
        byte[] storedKey = keys.ofVersion(key, LATEST);
        byte[] row = bucket().get(storedKey, level);
        return row == null ? null : keys.version(storedKey, row);
    }

    /** Returns the key's first stored version or deletion that ends after a time, or null. */
    private @Nullable Version firstAfter(Bytes key, long after) {
        try (Entries<byte[]> history = history(key, after)) {
            return history.hasNext() ? version(history.next()) : null;
        }
    }

    private Version version(KeyValue<byte[], byte[]> row) {
        return keys.version(row.key, row.value);
    }

    /** Returns the key's stored versions and deletions that end after a time, oldest first. */
    private Entries<byte[]> history(Bytes key, long after) {
        long first = Math.max(after, time.earliestKept());
        Function<Scan, @Nullable KeyValue<byte[], byte[]>> reader =
                scan -> {
                    long end = keys.endOf(scan.key());
                    return end >= first && end > after && keys.keys().keyOf(scan.key()).equals(key)
                            ? new KeyValue<>(scan.key(), scan.value())
                            : null;
                };
        return new Entries<>(
                bucket(),
                level,
                new Entries.Scans<>(
                        time.ranges(key, key, first, Long.MAX_VALUE, true),
                        /* isOneKey= */ true,
                        reader));
    }

    /**
     * Returns the versions of a key that were valid at some time between {@code from} and {@code
     * to}, inclusive. They are newest first unless the order is ascending.
     */
    private VersionedRecordIterator<byte[]> versions(
            Bytes key, long from, long to, ResultOrder order) {
        List<VersionedRecord<byte[]>> found = new ArrayList<>();
        Version latest = latest(key);
        if (to >= earliest()) {
            try (Entries<byte[]> history = history(key, from)) {
                while (history.hasNext()) {
                    Version version = version(history.next());
                    if (version.start() <= to && !version.isDeletion()) {
                        found.add(record(version));
                    }
                }
            }
        }
        if (latest != null && latest.start() <= to) {
            found.add(record(latest));
        }
        return new Versions((order == ResultOrder.ASCENDING ? found : found.reversed()).iterator());
    }

    private record Versions(Iterator<VersionedRecord<byte[]>> records)
            implements VersionedRecordIterator<byte[]> {

        @Override
        public boolean hasNext() {
            return records.hasNext();
        }

        @Override
        public VersionedRecord<byte[]> next() {
            return records.next();
        }

        @Override
        public void close() {}
    }

    // Kafka Streams passes the query's keys in serialized form.
    @Override
    @Nullable Supplier<@Nullable Object> answerTo(Query<?> query, IsolationLevel isolationLevel) {
        LogKVVersionedStore view = new LogKVVersionedStore(this, isolationLevel);
        if (query instanceof VersionedKeyQuery<?, ?> single) {
            Bytes key = (Bytes) single.key();
            return single.asOfTimestamp().isPresent()
                    ? () -> view.get(key, single.asOfTimestamp().get().toEpochMilli())
                    : () -> view.get(key);
        }
        if (query instanceof MultiVersionedKeyQuery<?, ?> several) {
            long from = several.fromTime().map(Instant::toEpochMilli).orElse(0L);
            long to = several.toTime().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
            return () -> view.versions((Bytes) several.key(), from, to, several.resultOrder());
        }
        return null;
    }
}
