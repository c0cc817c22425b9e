/**
 * HyperLogLog sketches. They are ordinary strings with the same bytes as in Redis, because clients
 * copy them with {@code GET} and {@code SET}. Format: docs/format/server.md.
 */
package dev.logkv.server.type.hyperloglog;
