/**
 * The interfaces of the block compressors. They have their own package so that the engine exports
 * nothing else to {@code logkv-zstd}, which must be of the same release.
 */
@NullMarked
package dev.logkv.engine.base.compression;

import org.jspecify.annotations.NullMarked;
