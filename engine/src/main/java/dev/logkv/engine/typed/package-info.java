/**
 * Typed access to buckets, as a layer on the public API: the codecs, a bucket as a map, and typed
 * buckets with their indexes. Only its subpackages have classes.
 */
@NullMarked
package dev.logkv.engine.typed;

import org.jspecify.annotations.NullMarked;
