/** Crash tests: the workloads, their driver, and the oracle that checks each recovery. */
@NullMarked
package dev.logkv.testkit.crash;

import org.jspecify.annotations.NullMarked;
