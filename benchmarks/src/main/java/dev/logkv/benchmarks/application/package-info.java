/**
 * The {@code application} subcommand: a whole program, from a cold start, on LogKV and on RocksDB.
 * {@code ChainNode} is the program, {@code Storage} its storage layer, and {@code ApplicationRun}
 * one measured JVM.
 */
@NullMarked
package dev.logkv.benchmarks.application;

import org.jspecify.annotations.NullMarked;
