/** A simulated file system that injects faults, and produces the images that a crash can leave. */
@NullMarked
package dev.logkv.testkit.fs;

import org.jspecify.annotations.NullMarked;
