/**
 * Connections: what a client has sent, what it is doing, and which replies may be sent to it.
 * Everything here is confined to the event loop. A shard thread gets a copy of the session, and
 * reads only the address of the client. This package knows lanes (the serial executors of stores)
 * only as an {@link dev.logkv.server.connection.Owner}, and routing only as an {@link
 * dev.logkv.server.connection.Intake}.
 *
 * <p><b>Order.</b> RESP has no request ids, so a client's replies must leave in the order of its
 * requests, although each lane commits at its own pace. One rule ensures that: a lane <i>pins</i> a
 * client while the client is in its queue, is blocked on its keys, or has a job or an unsent reply
 * there, and a pinned client enters no other lane. A client thus has replies in at most one {@link
 * dev.logkv.server.connection.Outbox}, and its commands take effect in order too.
 *
 * <p><b>A pipeline over several shards</b> would thus wait for a commit at each change of shard.
 * Instead, a {@link dev.logkv.server.connection.Fanout} divides a stretch of it among
 * <i>branches</i>, one per shard. Each is a client of its own, to which that rule applies, and the
 * fanout puts their replies back in order. A request whose reply is too large to wait for earlier
 * ones is undone and <i>postponed</i>. The oldest request is postponed only while the client does
 * not read, so a fanout always ends. Clients with tracking do not fan out, because an invalidation
 * could overtake a reply that waits.
 *
 * <p><b>Waiting.</b> A request that cannot finish now puts its client into {@link
 * dev.logkv.server.connection.ClientState.Waiting}. If the request has not run, the client keeps it
 * as pending, and it is admitted again when the wait ends. The state carries the action that
 * unregisters the waiting client, so a disconnect handles all kinds of wait alike. Its {@link
 * dev.logkv.server.connection.ClientState.Reason} says whether the client keeps its turn; the
 * {@code lane} package lists all waits. A client that only waits for the disk is not blocked: its
 * socket gets the same backpressure as a running client's, whereas a blocked client is read up to
 * its memory limit.
 *
 * <p><b>Why a reply may leave.</b> Commands read the writes of earlier commands of their round,
 * which are not committed yet. The outbox therefore holds all output of a round until its commit
 * has ended, and records for each item whether it depends on that commit. After a failure, a
 * dependent reply becomes an error and a dependent message is dropped. No client learns of a write
 * that was not stored, and a {@code PING} in the same round still succeeds.
 *
 * <p><b>Memory.</b> {@link dev.logkv.server.connection.Clients} counts all that a client makes the
 * server retain: unparsed bytes, a pending request, a transaction, watches, subscriptions and
 * unread output. A client past its own limit is disconnected. Before the limit for all is reached,
 * large requests wait in the {@code InputQueue}, and large replies in the {@link
 * dev.logkv.server.connection.OutputQueue}, which also bounds the replies of a turn. If that limit
 * is still exceeded, the largest client is disconnected, starting with the unauthenticated ones and
 * ending with those that set {@code NO-EVICT}. Otherwise an {@link OutOfMemoryError} would pick the
 * victim.
 */
package dev.logkv.server.connection;
