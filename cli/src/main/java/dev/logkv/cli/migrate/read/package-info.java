/** Reads keys and their values, in pages. */
@NullMarked
package dev.logkv.cli.migrate.read;

import org.jspecify.annotations.NullMarked;
