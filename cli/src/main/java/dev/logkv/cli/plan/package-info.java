/**
 * The second stage of an import: {@link dev.logkv.cli.plan.Plan} settles what the rows of a file
 * become, and {@link dev.logkv.cli.plan.Conversion} turns them into entries accordingly.
 */
@NullMarked
package dev.logkv.cli.plan;

import org.jspecify.annotations.NullMarked;
