/**
 * Typed access to buckets: the implementations of {@link dev.logkv.Codec} and {@link
 * dev.logkv.KeyCodec}, and {@code BucketMap}, which presents a bucket as a {@code
 * ConcurrentNavigableMap}. Key encodings preserve the order of their type; value encodings also
 * cover records and collections. A {@code Schema} describes an encoding. All encodings are stored
 * on disk and must never change; docs/format/codecs.md specifies them. Codecs and maps are
 * thread-safe, but map iterators are not.
 */
@NullMarked
package dev.logkv.engine.typed.codec;

import org.jspecify.annotations.NullMarked;
