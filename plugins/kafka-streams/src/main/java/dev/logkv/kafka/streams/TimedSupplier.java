package dev.logkv.kafka.streams;

import java.util.Objects;

/**
 * The base class of window and session store suppliers, with their name, retention and value
 * format.
 */
abstract class TimedSupplier {

    private final String name;
    private final Retention retention;
    private final ValueFormat values;

    TimedSupplier(String name, Retention retention, ValueFormat values) {
        this.name = Objects.requireNonNull(name, "name");
        this.retention = retention;
        this.values = values;
    }

    final Retention retention() {
        return retention;
    }

    /**
     * Whether the operator fetches newly closed windows by time, so that the store needs a time
     * index.
     */
    abstract boolean isReadByTime();

    final ValueFormat values() {
        return values;
    }

    public final String name() {
        return name;
    }

    /** Returns the slice length, which Kafka's caches use as their segment interval. */
    public final long segmentIntervalMs() {
        return retention.sliceMillis();
    }

    public final long retentionPeriod() {
        return retention.millis();
    }
}
