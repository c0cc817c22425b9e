/**
 * The internal facade for the {@code logkv} command: the few engine functions that it needs beyond
 * the public API. This is the only engine package exported to the command line, and it may change
 * with any release.
 */
@NullMarked
package dev.logkv.engine.tool;

import org.jspecify.annotations.NullMarked;
