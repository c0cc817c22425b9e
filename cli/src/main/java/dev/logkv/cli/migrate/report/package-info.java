/** The progress, the problems and the result of a migration, and its two kinds of failure. */
@NullMarked
package dev.logkv.cli.migrate.report;

import org.jspecify.annotations.NullMarked;
