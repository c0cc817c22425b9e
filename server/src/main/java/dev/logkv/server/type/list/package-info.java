/**
 * Lists. A push or a pop usually touches only the chunks at the two ends, which are in the key's
 * entry. The rest is a counted tree that is read by point lookups, because a scan would step over
 * the tombstones that a queue leaves behind.
 */
package dev.logkv.server.type.list;
