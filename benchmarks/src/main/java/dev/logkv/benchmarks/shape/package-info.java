/**
 * Application shapes: small workloads, such as a queue or a leaderboard, whose cost per step should
 * not depend on how many steps came before. The suite times them, and a test counts their work.
 *
 * <p>The cost is the calling thread's CPU time, without setup, waiting or background work. The
 * small run is the median of three. A run that reaches {@code --cpu-seconds} stops, which
 * understates a growing cost.
 *
 * <p>LMDB uses one write transaction per operation, and deletes ranges with a cursor. It skips the
 * snapshot shapes, because an open read transaction makes its file grow with every write. The
 * shapes {@code long-transaction} and {@code transaction-ranges} keep their writes on the heap, so
 * millions of steps need {@code --heap 4g}.
 */
@NullMarked
package dev.logkv.benchmarks.shape;

import org.jspecify.annotations.NullMarked;
