/**
 * The {@code KV.*} commands, on the buckets that the embedding program also uses. Keys and values
 * are stored as they are, without the layout of a Redis type.
 */
package dev.logkv.server.type.bucket;
