package dev.logkv.kafka.streams;

import java.util.Objects;

/** What the suppliers of windows and of sessions have in common: their entries expire. */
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

    /** Whether the operator asks for all entries that have closed since it last asked. */
    abstract boolean isReadByTime();

    final ValueFormat values() {
        return values;
    }

    public final String name() {
        return name;
    }

    /** Returns the length of slices, which Kafka's caches have to know. */
    public final long segmentIntervalMs() {
        return retention.sliceMillis();
    }

    public final long retentionPeriod() {
        return retention.millis();
    }
}
