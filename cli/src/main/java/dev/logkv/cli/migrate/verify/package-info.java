/** Compares the target with the source, and detects writes and losses in the source. */
@NullMarked
package dev.logkv.cli.migrate.verify;

import org.jspecify.annotations.NullMarked;
