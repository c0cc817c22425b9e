/**
 * The interface between the workloads and a key-value store, with adapters for LogKV and for a
 * hardware baseline. The adapters for other stores are in the module {@code benchmarks/peers} and
 * are found by {@link java.util.ServiceLoader}.
 */
@NullMarked
package dev.logkv.benchmarks.engine;

import org.jspecify.annotations.NullMarked;
