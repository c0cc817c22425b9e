package dev.logkv.kafka.streams.process;

import dev.logkv.kafka.streams.LogKVDslStoreSuppliers;
import java.util.Map;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.RocksDBDslStoreSuppliers;
import org.apache.kafka.streams.state.DslStoreSuppliers;

/** Counts records by their keys in one store of a given kind, exactly once, until it is killed. */
final class KeyCountingApplication {

    private KeyCountingApplication() {}

    /**
     * The arguments are the broker's address, the directory for the state, and the name of the
     * {@link Stores}, which is also the name of the application.
     */
    public static void main(String[] arguments) {
        String name = arguments[2];
        Stores stores = Stores.valueOf(name);
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(name + "-input")
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> count.toString())
                .to(name + "-output");

        CountingApplication.run(
                builder.build(),
                Map.of(
                        StreamsConfig.APPLICATION_ID_CONFIG,
                        name,
                        StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                        arguments[0],
                        StreamsConfig.STATE_DIR_CONFIG,
                        arguments[1],
                        StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                        stores.suppliers,
                        StreamsConfig.TRANSACTIONAL_STATE_STORES_CONFIG,
                        stores.isTransactional));
    }

    /** The kinds of state store that can hold the counts. */
    enum Stores {
        LOGKV("LogKV, transactional", LogKVDslStoreSuppliers.class, true),
        ROCKSDB("RocksDB", RocksDBDslStoreSuppliers.class, false),
        ROCKSDB_TRANSACTIONAL("RocksDB, transactional", RocksDBDslStoreSuppliers.class, true);

        private final String title;
        private final Class<? extends DslStoreSuppliers> suppliers;
        private final boolean isTransactional;

        Stores(
                String title,
                Class<? extends DslStoreSuppliers> suppliers,
                boolean isTransactional) {
            this.title = title;
            this.suppliers = suppliers;
            this.isTransactional = isTransactional;
        }

        @Override
        public String toString() {
            return title;
        }
    }
}
