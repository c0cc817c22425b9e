package dev.logkv.kafka.streams.differential;

import dev.logkv.kafka.streams.LogKVDslStoreSuppliers;
import dev.logkv.kafka.streams.LogKVStores;
import java.time.Duration;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.RocksDBDslStoreSuppliers;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.VersionedBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;

/** The two implementations that are compared. */
enum StoreFamily {
    ROCKSDB,
    LOGKV;

    Class<?> dslSuppliers() {
        return this == LOGKV ? LogKVDslStoreSuppliers.class : RocksDBDslStoreSuppliers.class;
    }

    KeyValueBytesStoreSupplier plain(String name) {
        return this == LOGKV
                ? LogKVStores.keyValueStore(name)
                : Stores.persistentKeyValueStore(name);
    }

    WindowBytesStoreSupplier windows(
            String name, Duration kept, Duration size, boolean duplicates) {
        return this == LOGKV
                ? LogKVStores.windowStore(name, kept, size, duplicates)
                : Stores.persistentWindowStore(name, kept, size, duplicates);
    }

    SessionBytesStoreSupplier sessions(String name, Duration kept) {
        return this == LOGKV
                ? LogKVStores.sessionStore(name, kept)
                : Stores.persistentSessionStore(name, kept);
    }

    VersionedBytesStoreSupplier versions(String name, Duration kept) {
        return this == LOGKV
                ? LogKVStores.versionedKeyValueStore(name, kept)
                : Stores.persistentVersionedKeyValueStore(name, kept);
    }
}
