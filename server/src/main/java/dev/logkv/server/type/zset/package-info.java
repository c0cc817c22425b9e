/**
 * Sorted sets. A large one has an index by score, in a bucket of its own, so that reading a range
 * does not have to sort the recent writes to other elements. Ranks are counted, not stored: a
 * change of a score costs the same at any size, and a rank costs a scan.
 */
package dev.logkv.server.type.zset;
