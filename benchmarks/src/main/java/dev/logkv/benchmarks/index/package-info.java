/**
 * The {@code indexes} subcommand: a typed bucket with two secondary indexes, beside the same upkeep
 * written by hand and beside SQLite. {@code IndexRun} is one measured JVM, and each {@code Table}
 * is one way to store the trades.
 */
@NullMarked
package dev.logkv.benchmarks.index;

import org.jspecify.annotations.NullMarked;
