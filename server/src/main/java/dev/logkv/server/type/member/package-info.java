/**
 * What hashes, sets and sorted sets share: a map from members to values, its two layouts, and the
 * commands that need no more than that map. Each of the three extends {@link
 * dev.logkv.server.type.member.MemberTable} with its own member order for small values, and its own
 * index for large values.
 *
 * <p>The members of a large table are ordered by a keyed hash, because the cursor of a scan is a
 * number, and must stay valid whatever is added or removed between its pages.
 */
package dev.logkv.server.type.member;
