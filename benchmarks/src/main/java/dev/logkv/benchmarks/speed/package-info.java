/**
 * The {@code speed} subcommand, which decides whether a checkout is slower than another build.
 *
 * <p>A {@code Pair} runs one {@code Workload} on a new {@code Instance} of each build, in short
 * alternating slices, which cancels the machine's drift. Several pairs average out the luck of the
 * JIT compiler. An {@code Estimate} judges one figure of those pairs, and the {@code Schedule}
 * gives further pairs to the workloads that are still in doubt. Needs Linux.
 */
@NullMarked
package dev.logkv.benchmarks.speed;

import org.jspecify.annotations.NullMarked;
