/**
 * Sorted sets. A large set has an index by score, in a bucket of its own, so that reading a range
 * does not have to sort the recent writes to other elements. Ranks are not stored, but counted in
 * memory by the package {@code rank}.
 */
package dev.logkv.server.type.zset;
