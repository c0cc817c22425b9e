/**
 * A JCache (JSR 107) provider with persistent caches, backed by LogKV. {@link javax.cache.Caching}
 * discovers {@link dev.logkv.jcache.LogKVCachingProvider} as a service. {@link
 * dev.logkv.jcache.LogKVConfiguration} replaces Java serialization with codecs. Managers and caches
 * are thread-safe.
 */
@NullMarked
package dev.logkv.jcache;

import org.jspecify.annotations.NullMarked;
