package dev.logkv.kafka.streams.process;

import dev.logkv.kafka.streams.LogKVDslStoreSuppliers;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateRestoreListener;

/** Counts records by their keys, exactly once, until it is killed. */
final class CountingApplication {

    private CountingApplication() {}

    /**
     * The arguments are the broker's address, the directory for the state, and whether the stores
     * are transactional.
     */
    public static void main(String[] arguments) {
        StreamsBuilder builder = new StreamsBuilder();
        KGroupedStream<String, String> groups =
                builder.<String, String>stream("input").groupByKey();
        groups.count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> "all " + count)
                .to("output");
        groups.windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(1)))
                .count(Materialized.as("windows"))
                .toStream((window, count) -> window.key())
                .mapValues(count -> "day " + count)
                .to("output");

        run(
                builder.build(),
                Map.of(
                        StreamsConfig.APPLICATION_ID_CONFIG,
                        "counting",
                        StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                        arguments[0],
                        StreamsConfig.STATE_DIR_CONFIG,
                        arguments[1],
                        StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                        LogKVDslStoreSuppliers.class,
                        StreamsConfig.TRANSACTIONAL_STATE_STORES_CONFIG,
                        arguments[2]));
    }

    /**
     * Runs a topology with exactly-once processing until the process is killed. Prints its state
     * changes and restores.
     */
    static void run(Topology topology, Map<String, Object> ownSettings) {
        ChildProcess.endWithParent();
        Properties settings = new Properties();
        settings.putAll(ownSettings);
        settings.putAll(
                Map.of(
                        StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                        StreamsConfig.EXACTLY_ONCE_V2,
                        StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
                        0,
                        StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG,
                        Serdes.StringSerde.class,
                        StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG,
                        Serdes.StringSerde.class));
        // So that the broker detects a killed instance quickly.
        settings.put("session.timeout.ms", 2_000);
        settings.put("heartbeat.interval.ms", 500);
        settings.put("num.stream.threads", 2);

        KafkaStreams streams = new KafkaStreams(topology, settings);
        streams.setGlobalStateRestoreListener(new Restores());
        streams.setStateListener((state, last) -> System.out.println("state " + state));
        streams.start();
    }

    /** Prints where the restore of each store begins, and how many records it reads. */
    private static final class Restores implements StateRestoreListener {
        @Override
        public void onRestoreStart(TopicPartition changelog, String store, long from, long to) {
            System.out.println("restore " + changelog + " from " + from + " to " + to);
        }

        @Override
        public void onBatchRestored(TopicPartition changelog, String store, long to, long count) {
            System.out.println("restored " + count);
        }

        @Override
        public void onRestoreEnd(TopicPartition changelog, String store, long count) {}
    }
}
