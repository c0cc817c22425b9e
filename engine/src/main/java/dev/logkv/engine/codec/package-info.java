/**
 * Low-level encodings shared by all file formats: varints, checksums, the key hash, file names, and
 * the common file header ({@link dev.logkv.engine.codec.Envelope}). {@link
 * dev.logkv.engine.codec.MappedReads} detects I/O errors on memory-mapped files. All of these are
 * static functions over memory; none opens a file.
 */
@NullMarked
package dev.logkv.engine.codec;

import org.jspecify.annotations.NullMarked;
