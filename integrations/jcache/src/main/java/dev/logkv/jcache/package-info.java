/**
 * Caches of JCache (JSR 107), on LogKV. {@link dev.logkv.jcache.LogKVCachingProvider} is found by
 * {@link javax.cache.Caching}; {@link dev.logkv.jcache.LogKVConfiguration} gives a cache its
 * codecs.
 */
@NullMarked
package dev.logkv.jcache;

import org.jspecify.annotations.NullMarked;
