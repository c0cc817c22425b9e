/**
 * The harness. {@code Suite} runs each workload family on each engine in a JVM of its own ({@code
 * ChildProcess} starts {@code Child}), and {@code Report} and {@code Summary} compare the results.
 */
@NullMarked
package dev.logkv.benchmarks.suite;

import org.jspecify.annotations.NullMarked;
