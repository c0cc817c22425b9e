/**
 * The state stores of Kafka Streams, on LogKV. {@link
 * dev.logkv.kafka.streams.LogKVDslStoreSuppliers} is for the configuration, {@link
 * dev.logkv.kafka.streams.LogKVStores} for single stores.
 */
@NullMarked
package dev.logkv.kafka.streams;

import org.jspecify.annotations.NullMarked;
