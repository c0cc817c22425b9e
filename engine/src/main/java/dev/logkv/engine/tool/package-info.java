/**
 * The internal facade for the {@code logkv} command and the server: the few engine functions that
 * they need beyond the public API. It may change with any release.
 */
@NullMarked
package dev.logkv.engine.tool;

import org.jspecify.annotations.NullMarked;
