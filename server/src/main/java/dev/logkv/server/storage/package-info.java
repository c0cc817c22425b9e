/**
 * The uncommitted writes of a {@linkplain dev.logkv.server.lane.Lane round}, as an overlay over the
 * store, and their commit. An overlay belongs to one {@linkplain dev.logkv.server.lane.Lane lane}.
 *
 * <p>Commands never write to the store. That makes undoing a command cheap, since a savepoint only
 * reverses changes in memory, and it gives a round one list of effects, which can be written as a
 * batch or replicated as it is. Draining the overlay empties it, whether or not the commit then
 * succeeds. The next round thus starts from the store alone, and a failed commit leaves nothing to
 * clean up.
 *
 * <p>A leader's lane is the only writer of its reserved buckets, so its reads need no snapshot. A
 * follower's store changes while a round runs, and that round reads from a snapshot.
 */
package dev.logkv.server.storage;
