/**
 * Fuzzing support for parsers: targets, a saved corpus, seeded mutations, and a runner that starts
 * a coverage-guided fuzzer in a separate JVM.
 */
@NullMarked
package dev.logkv.testkit.fuzz;

import org.jspecify.annotations.NullMarked;
