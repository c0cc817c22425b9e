/** Measures what a small, quiet store costs its machine. */
@NullMarked
package dev.logkv.benchmarks.quiet;

import org.jspecify.annotations.NullMarked;
