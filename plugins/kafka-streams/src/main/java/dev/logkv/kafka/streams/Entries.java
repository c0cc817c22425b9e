package dev.logkv.kafka.streams;

import dev.logkv.LogKVException;
import dev.logkv.Range;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.WindowStoreIterator;
import org.apache.kafka.streams.state.internals.ManagedKeyValueIterator;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a sequence of range scans or point lookups to Kafka's {@link KeyValueIterator}. Ranges are
 * opened lazily, except in {@link OfKeys}. Not thread-safe.
 */
class Entries<K> implements KeyValueIterator<K, byte[]> {

    private final TaskBucket bucket;
    private final IsolationLevel level;
    private final Source<K> source;

    private @Nullable Scan scan;
    private @Nullable KeyValue<K, byte[]> next;
    private boolean isClosed;

    /** The source of an iterator's entries. */
    sealed interface Source<K> {}

    /**
     * A sequence of point lookups.
     *
     * @param reader returns the entry for a key, or null to skip it
     */
    record LookUps<K>(Iterator<byte[]> keys, Function<byte[], @Nullable KeyValue<K, byte[]>> reader)
            implements Source<K> {}

    /**
     * A sequence of range scans.
     *
     * @param isOneKey whether each range covers a single key of a window, session or versioned
     *     store
     * @param reader returns the scan's current entry, or null to skip it
     */
    record Scans<K>(
            Iterator<Range> ranges,
            boolean isOneKey,
            Function<Scan, @Nullable KeyValue<K, byte[]>> reader)
            implements Source<K> {}

    Entries(TaskBucket bucket, IsolationLevel level, Source<K> source) {
        this.bucket = bucket;
        this.level = level;
        this.source = source;
    }

    /** The iterator over the windows of one key. */
    static final class OfWindows extends Entries<Long> implements WindowStoreIterator<byte[]> {
        OfWindows(TaskBucket bucket, IsolationLevel level, Source<Long> source) {
            super(bucket, level, source);
        }
    }

    @Override
    public boolean hasNext() {
        if (isClosed) {
            return false;
        }
        if (bucket.isClosed()) {
            close();
            storeIsClosed();
            return false;
        }
        try {
            return switch (source) {
                case Scans<K> scans -> advance(scans);
                case LookUps<K> lookUps -> advance(lookUps);
            };
        } catch (LogKVException e) {
            throw new ProcessorStateException(e.getMessage(), e);
        }
    }

    private boolean advance(LookUps<K> lookUps) {
        while (next == null && lookUps.keys().hasNext()) {
            next = lookUps.reader().apply(lookUps.keys().next());
        }
        return next != null;
    }

    private boolean advance(Scans<K> scans) {
        while (next == null) {
            Scan present = scan == null ? openNext() : scan;
            if (present == null) {
                return false;
            }
            if (present.next()) {
                next = scans.reader().apply(present);
            } else {
                closeScan();
            }
        }
        return true;
    }

    /** Opens the next range; null if there is none. */
    final @Nullable Scan openNext() {
        Scan opened =
                source instanceof Scans<K> scans && scans.ranges().hasNext()
                        ? bucket.scan(scans.ranges().next(), scans.isOneKey(), level)
                        : null;
        scan = opened;
        return opened;
    }

    /**
     * Called if the store closes during iteration. By default the iteration just ends, as in
     * Kafka's windowed stores; key-value stores throw.
     */
    void storeIsClosed() {}

    /**
     * The iterator of a key-value store. Kafka's timestamp adapter casts it to {@link
     * ManagedKeyValueIterator}.
     */
    static final class OfKeys extends Entries<Bytes>
            implements ManagedKeyValueIterator<Bytes, byte[]> {

        private Runnable onClose = () -> {};

        /** Opens the scan immediately, so that it does not see later writes. */
        OfKeys(TaskBucket bucket, IsolationLevel level, Iterator<Range> ranges) {
            super(
                    bucket,
                    level,
                    new Scans<>(
                            ranges,
                            /* isOneKey= */ false,
                            scan -> new KeyValue<>(Bytes.wrap(scan.key()), scan.value())));
            openNext();
        }

        @Override
        public void onClose(Runnable callback) {
            onClose = callback;
        }

        @Override
        public void close() {
            super.close();
            onClose.run();
        }

        @Override
        void storeIsClosed() {
            throw new InvalidStateStoreException("The state store was closed");
        }
    }

    @Override
    public K peekNextKey() {
        return peek().key;
    }

    @Override
    public KeyValue<K, byte[]> next() {
        KeyValue<K, byte[]> entry = peek();
        next = null;
        return entry;
    }

    private KeyValue<K, byte[]> peek() {
        if (!hasNext() || next == null) {
            throw new NoSuchElementException();
        }
        return next;
    }

    @Override
    public void close() {
        isClosed = true;
        next = null;
        closeScan();
    }

    private void closeScan() {
        if (scan != null) {
            scan.close();
            scan = null;
        }
    }
}
