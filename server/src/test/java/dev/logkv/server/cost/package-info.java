/**
 * Counts the work of each command on data, and compares it with {@code tests/costs.txt}. Start with
 * {@link dev.logkv.server.cost.ServerCostTest}.
 */
@NullMarked
package dev.logkv.server.cost;

import org.jspecify.annotations.NullMarked;
