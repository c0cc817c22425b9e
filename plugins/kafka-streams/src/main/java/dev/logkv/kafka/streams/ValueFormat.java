package dev.logkv.kafka.streams;

import org.apache.kafka.streams.DslStoreFormat;
import org.jspecify.annotations.Nullable;

/** The metadata that Kafka Streams prepends to each value. The names are on disk: never rename. */
enum ValueFormat {
    /** No metadata. */
    PLAIN,
    /** The timestamp of the record. */
    TIMESTAMPED,
    /** The headers of the record and its timestamp. */
    HEADERS;

    static ValueFormat of(@Nullable DslStoreFormat format, ValueFormat otherwise) {
        return format == null ? otherwise : valueOf(format.name());
    }
}
