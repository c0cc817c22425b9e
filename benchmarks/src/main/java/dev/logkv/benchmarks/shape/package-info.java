/**
 * Application shapes: small workloads, such as a queue or a leaderboard, whose cost per step should
 * not depend on how many steps came before. The suite times them, and a test counts their work.
 */
@NullMarked
package dev.logkv.benchmarks.shape;

import org.jspecify.annotations.NullMarked;
