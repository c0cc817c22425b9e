/**
 * The benchmark command. {@code Benchmarks} is its entry point, and most subcommands are a {@code
 * Preset} of the suite's options. The package {@code suite} runs the JVMs and writes reports,
 * {@code workload} and {@code shape} define what is measured, and {@code engine} adapts the stores.
 * The package {@code server} measures servers over the Redis protocol, and {@code record} combines
 * subcommands into one report.
 */
@NullMarked
package dev.logkv.benchmarks;

import org.jspecify.annotations.NullMarked;
