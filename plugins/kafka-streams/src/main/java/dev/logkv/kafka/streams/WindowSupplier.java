package dev.logkv.kafka.streams;

import java.time.Duration;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.HeadersBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowStore;

/** Creates a LogKV window store for each Kafka Streams task. */
class WindowSupplier extends TimedSupplier implements WindowBytesStoreSupplier {

    private final long windowMillis;
    private final boolean retainDuplicates;
    private final WindowOrder order;

    private WindowSupplier(
            String name,
            Retention retention,
            long windowMillis,
            boolean retainDuplicates,
            WindowOrder order,
            ValueFormat values) {
        super(name, retention, values);
        this.order = order;
        this.windowMillis = windowMillis;
        this.retainDuplicates = retainDuplicates;
    }

    /**
     * Creates a supplier.
     *
     * @throws IllegalArgumentException if the retention is shorter than a window
     */
    static WindowSupplier of(
            String name,
            Duration retention,
            Duration window,
            boolean retainDuplicates,
            WindowOrder order,
            ValueFormat values) {
        long retentionMillis = Retention.millis("retention", retention);
        long windowMillis = Retention.millis("window", window);
        if (retentionMillis < windowMillis) {
            throw new IllegalArgumentException(
                    "retention is " + retention + "; must be at least one window (" + window + ")");
        }
        Retention kept = Retention.ofWindows(retentionMillis);
        return values == ValueFormat.HEADERS
                ? new WithHeaders(name, kept, windowMillis, retainDuplicates, order)
                : new WindowSupplier(name, kept, windowMillis, retainDuplicates, order, values);
    }

    /**
     * A supplier with the marker interface that tells Kafka Streams that values include headers.
     */
    private static final class WithHeaders extends WindowSupplier
            implements HeadersBytesStoreSupplier {
        WithHeaders(
                String name,
                Retention retention,
                long windowMillis,
                boolean retainDuplicates,
                WindowOrder order) {
            super(name, retention, windowMillis, retainDuplicates, order, ValueFormat.HEADERS);
        }
    }

    WindowOrder order() {
        return order;
    }

    @Override
    boolean isReadByTime() {
        return order != WindowOrder.KEY;
    }

    @Override
    public WindowStore<Bytes, byte[]> get() {
        LogKVWindowStore store = LogKVWindowStore.of(this);
        // Kafka has a time-ordered cache only for values with timestamps.
        return isReadByTime() && values() != ValueFormat.PLAIN
                ? TimeOrderedWindowStore.around(store, this)
                : store;
    }

    @Override
    public String metricsScope() {
        return "logkv-window";
    }

    @Override
    public long windowSize() {
        return windowMillis;
    }

    @Override
    public boolean retainDuplicates() {
        return retainDuplicates;
    }
}
