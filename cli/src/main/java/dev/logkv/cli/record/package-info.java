/**
 * Readers and writers for the file formats of the command line. Records are read from CSV, JSON,
 * dumps of RocksDB and LMDB, and the {@code elixir-log} format, and written as CSV or JSON lines
 * that read back as the same keys and values. The JSON-lines format of batches is here too.
 */
@NullMarked
package dev.logkv.cli.record;

import org.jspecify.annotations.NullMarked;
