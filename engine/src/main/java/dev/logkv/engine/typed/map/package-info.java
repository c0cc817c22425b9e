/**
 * {@code BucketMap} presents a bucket, or a transaction's view of one, as a thread-safe {@code
 * ConcurrentNavigableMap}.
 */
@NullMarked
package dev.logkv.engine.typed.map;

import org.jspecify.annotations.NullMarked;
