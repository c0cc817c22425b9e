/**
 * Lanes: each runs the commands on one store, in <i>rounds</i>. A standalone server has one lane. A
 * node of a cluster has one for each replica, and a <i>home</i> lane without data. A {@link
 * dev.logkv.server.lane.Backend} makes a lane standalone or replicated.
 *
 * <p><b>Threads.</b> All lanes run on the event loop, so nothing here takes a lock. A lane has its
 * own keyspace, dispatcher, watches, blocked clients and outbox. What it shares with others is in
 * {@code node}, or in a few counters. It reaches another lane in three ways, which would become
 * messages if lanes had threads: it wakes a client or submits a job, it releases a client's
 * watches, and it appends an invalidation to the outbox that has the client's replies. A commit may
 * complete on any thread, and continues on the loop. Other lanes run their rounds meanwhile.
 *
 * <p><b>A round</b> has three steps, and the next round starts only after the third.
 *
 * <ol>
 *   <li>{@code Turns} runs queued clients until a limit of commands, bytes or time. Handlers write
 *       to the overlay, not to the store, and read through it, so each sees all earlier commands.
 *   <li>The backend commits the overlay's effects as one atomic batch. All clients of the round
 *       share that write and its fsync, which is why the rate rises with the number of clients.
 *   <li>The outbox sends the replies.
 * </ol>
 *
 * <p>Commands are thus serial, and {@code INCR}, {@code EXEC} and scripts need no locks or retries.
 * Rounds do not overlap, because the next one would read writes whose commit can still fail. A
 * command may write only as much as fits into a commit after a full round, so none is ever split.
 *
 * <p><b>When a reply may leave.</b> Only after the commit, so an acknowledged write is as durable
 * as the backend makes it. A read waits too, since it may have seen a write of its round. On a
 * leader, even a round that only reads is committed: only that proves that no other node had become
 * the leader and accepted newer writes.
 *
 * <p><b>A failed command</b> is undone by its savepoint ({@code Savepoints}): its writes, its
 * events, its partial reply, and what it has registered with {@link
 * dev.logkv.server.lane.Execution#onUndo}. Watches, blocked clients and subscribers learn of events
 * only after the outermost command, so they never see an undone one. The rest of the round is
 * unaffected.
 *
 * <p><b>A failed commit</b> discards the writes of the whole round, because the overlay was drained
 * and the store is the only copy. Each reply that wrote, or used data after a write, becomes an
 * error; on a leader, each that used data at all. Blocked clients are checked again, since popped
 * elements are back. Watches that the round made dirty stay dirty, which costs a retry and is safe.
 * On a replica the entry may still be applied later, without any events. The lane then
 * <i>distrusts</i> its data: all its watches become dirty, and client-side caches are invalidated.
 * It does the same when a leadership ends.
 */
package dev.logkv.server.lane;
