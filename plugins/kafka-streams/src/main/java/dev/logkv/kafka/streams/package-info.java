/**
 * Kafka Streams state stores backed by LogKV, as a replacement for the RocksDB stores. {@link
 * dev.logkv.kafka.streams.LogKVDslStoreSuppliers} switches a whole application through its
 * configuration; {@link dev.logkv.kafka.streams.LogKVStores} creates individual stores.
 */
@NullMarked
package dev.logkv.kafka.streams;

import org.jspecify.annotations.NullMarked;
