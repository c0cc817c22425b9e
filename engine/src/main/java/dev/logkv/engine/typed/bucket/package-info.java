/**
 * Typed buckets and their secondary indexes, as a layer on the public API. Records are ordinary
 * entries of their bucket. Two internal buckets hold the rest: {@code .types} describes codecs and
 * indexes, and {@code .indexes} has the index entries. See docs/format/typed-buckets.md.
 *
 * <p>docs/internals/typed-buckets.md follows a put and an open through this package, and lists its
 * layers.
 */
@NullMarked
package dev.logkv.engine.typed.bucket;

import org.jspecify.annotations.NullMarked;
