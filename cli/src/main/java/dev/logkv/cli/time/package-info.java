/**
 * The import's rules for times: the options, formats, zones, two-digit years and counts since 1970.
 * Start at {@link dev.logkv.cli.time.TimeParser}.
 */
@NullMarked
package dev.logkv.cli.time;

import org.jspecify.annotations.NullMarked;
