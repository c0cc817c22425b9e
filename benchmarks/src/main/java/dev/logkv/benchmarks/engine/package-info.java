/**
 * The interface between the workloads and a key-value store, with the adapter for LogKV. The
 * adapters for other stores are in the module {@code benchmarks/peers} and are found by {@link
 * java.util.ServiceLoader}.
 */
@NullMarked
package dev.logkv.benchmarks.engine;

import org.jspecify.annotations.NullMarked;
