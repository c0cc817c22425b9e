package dev.logkv.kafka.streams;

import java.time.Duration;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.HeadersBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionStore;

/** Creates a LogKV session store for each Kafka Streams task. */
class SessionSupplier extends TimedSupplier implements SessionBytesStoreSupplier {

    private final boolean isReadByTime;

    private SessionSupplier(
            String name, Retention retention, boolean isReadByTime, ValueFormat values) {
        super(name, retention, values);
        this.isReadByTime = isReadByTime;
    }

    /**
     * Creates a supplier.
     *
     * @param isReadByTime whether the store is mostly read by short time ranges, and so needs a
     *     time index
     */
    static SessionSupplier of(
            String name, Duration retention, boolean isReadByTime, ValueFormat values) {
        Retention kept = Retention.ofWindows(Retention.millis("retention", retention));
        return values == ValueFormat.HEADERS
                ? new WithHeaders(name, kept, isReadByTime)
                : new SessionSupplier(name, kept, isReadByTime, values);
    }

    /**
     * A supplier with the marker interface that tells Kafka Streams that values include headers.
     */
    private static final class WithHeaders extends SessionSupplier
            implements HeadersBytesStoreSupplier {
        WithHeaders(String name, Retention retention, boolean isReadByTime) {
            super(name, retention, isReadByTime, ValueFormat.HEADERS);
        }
    }

    @Override
    boolean isReadByTime() {
        return isReadByTime;
    }

    @Override
    public SessionStore<Bytes, byte[]> get() {
        return LogKVSessionStore.of(this);
    }

    @Override
    public String metricsScope() {
        return "logkv-session";
    }
}
