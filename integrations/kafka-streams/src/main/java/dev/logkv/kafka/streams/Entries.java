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
 * The entries of some ranges, one after the other, as Kafka's iterator. Each range is opened when
 * the iterator comes to it, unless there is only one.
 */
class Entries<K> implements KeyValueIterator<K, byte[]> {

    private final TaskBucket bucket;
    private final IsolationLevel level;
    private final Source<K> source;

    private @Nullable Scan scan;
    private @Nullable KeyValue<K, byte[]> next;
    private boolean isClosed;

    /** What an iterator reads. */
    sealed interface Source<K> {}

    /**
     * Single entries.
     *
     * @param reader returns the entry of a key, or null to leave it out
     */
    record LookUps<K>(Iterator<byte[]> keys, Function<byte[], @Nullable KeyValue<K, byte[]>> reader)
            implements Source<K> {}

    /**
     * Ranges, one after the other.
     *
     * @param isOneKey whether each range is for the entries of a single key of a timed store
     * @param reader returns the entry at which a scan stands, or null to leave it out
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

    /** Those of one key of a window store. */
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
     * Called when the store was closed before the last entry. Kafka's stores with windows have no
     * more entries then. Others throw.
     */
    void storeIsClosed() {}

    /** Those of a key-value store. Kafka's timestamp adapter casts them to this interface. */
    static final class OfKeys extends Entries<Bytes>
            implements ManagedKeyValueIterator<Bytes, byte[]> {

        private Runnable onClose = () -> {};

        /** Opened at once: it shows nothing that is written later. */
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
