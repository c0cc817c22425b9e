/** Redis's databases, keys and expiry on the store's buckets. See docs/format/server.md. */
package dev.logkv.server.keyspace;
