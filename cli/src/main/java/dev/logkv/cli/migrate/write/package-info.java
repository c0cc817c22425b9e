/** Writes keys, buckets, function libraries and search indexes to the target. */
@NullMarked
package dev.logkv.cli.migrate.write;

import org.jspecify.annotations.NullMarked;
