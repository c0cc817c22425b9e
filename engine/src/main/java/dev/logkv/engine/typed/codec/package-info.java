/**
 * The implementations of {@link dev.logkv.Codec} and {@link dev.logkv.KeyCodec}. Key encodings
 * preserve the order of their type; value encodings also cover records and collections. A {@code
 * Schema} describes an encoding. All encodings are stored on disk and must never change;
 * docs/format/codecs.md specifies them. Codecs are thread-safe.
 */
@NullMarked
package dev.logkv.engine.typed.codec;

import org.jspecify.annotations.NullMarked;
