/**
 * Low-level encodings shared by all file formats: varints, checksums, the key hash, file names, and
 * the common file header ({@link dev.logkv.engine.base.encoding.Envelope}). {@link
 * dev.logkv.engine.base.encoding.MappedReads} detects I/O errors on memory-mapped files. All of
 * these are static functions over memory; none opens a file.
 */
@NullMarked
package dev.logkv.engine.base.encoding;

import org.jspecify.annotations.NullMarked;
