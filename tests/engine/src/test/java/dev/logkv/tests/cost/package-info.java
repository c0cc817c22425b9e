/** Counts of the work that reaches the disk, which are compared with {@code tests/costs.txt}. */
@NullMarked
package dev.logkv.tests.cost;

import org.jspecify.annotations.NullMarked;
