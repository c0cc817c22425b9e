/**
 * The state shared by a server's {@linkplain dev.logkv.server.lane.Lane lanes}: users,
 * subscriptions, client-side caching, the pause and the slow log. It is confined to the event loop,
 * except where a method says otherwise, and depends on no class of a lane: a method that sends
 * something is given the outbox of the running round. Lanes also share the clients, the statistics,
 * the clock, the scripts, the known leaders and the memory of their commits.
 *
 * <p><b>Nothing here is committed or replicated,</b> so each change must remain correct if its
 * command is undone or its commit fails:
 *
 * <ul>
 *   <li>A change that a later command of the transaction must see, such as a subscription or a
 *       setting, is made at once and registers its reversal with {@code Execution.onUndo}.
 *   <li>Any other change, such as a publication or a pause, is deferred until the outermost command
 *       has succeeded ({@code Call.defer}). An undone command then leaves no trace.
 *   <li>A failed commit reverses neither. It drops the round's dependent messages, because they
 *       would announce data that does not exist. It keeps the invalidations of {@link
 *       dev.logkv.server.node.Tracking}: a needless one costs a read, and a missing one leaves a
 *       stale cache.
 * </ul>
 *
 * <p><b>Users are immutable.</b> A reload replaces them all in one step on the event loop, so a
 * command is checked against the old file or the new one, and the HTTP thread needs no lock. A
 * request that has waited across a reload is checked again, unless it runs on several shards.
 */
package dev.logkv.server.node;
