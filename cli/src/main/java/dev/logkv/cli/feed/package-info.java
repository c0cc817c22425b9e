/**
 * Commands that move atomic batches as JSON lines: {@code changes} prints the change feed of a
 * store, {@code apply} replicates it into another store, and {@code write} applies a file of
 * batches.
 */
@NullMarked
package dev.logkv.cli.feed;

import org.jspecify.annotations.NullMarked;
