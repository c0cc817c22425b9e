/**
 * The workloads. A {@code Family} groups those that share a store, {@code Families} lists them all,
 * and a {@code Session} times them. Keys and values are derived from entry numbers, so {@code
 * Subject} can check every result without storing the data.
 */
@NullMarked
package dev.logkv.benchmarks.workload;

import org.jspecify.annotations.NullMarked;
