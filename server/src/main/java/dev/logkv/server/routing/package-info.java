/**
 * Routing: how a request gets from a connection into a {@linkplain dev.logkv.server.lane.Lane
 * lane}, and which lanes there are. It is confined to the event loop; {@link
 * dev.logkv.server.routing.ClusterObserver} moves the cluster's calls there.
 *
 * <p><b>Admission comes before the lane.</b> A request is parsed, looked up, authorized and routed,
 * normally once, by {@link dev.logkv.server.routing.Admission}. A lane receives a command to run or
 * a finished reply, and knows nothing of slots' owners. The checks precede routing, so a client
 * that may not run a command learns nothing of the topology, and enters no shard's lane. Only a
 * client's next request is admitted, after the previous one has run, because the previous request
 * may change the user, the database or the transaction. For a pipeline, this happens during the
 * client's turn. The exception is a {@code Stretch} of requests that change none of these, which
 * fans out to its shards. Such requests are also admitted early for a shard thread.
 *
 * <p><b>Three things can change while an admitted request waits for its round,</b> and each repeats
 * its own step. A reload of the users repeats the checks. A pause that has begun holds the request.
 * If the lane turns out not to lead its shard, the request is routed again, and is redirected or
 * waits. A request is also routed again after it has waited for the client's replies from another
 * lane.
 *
 * <p><b>The topology is only a hint.</b> It may be stale, so it merely chooses between a lane,
 * {@code MOVED} and waiting. Safety depends on the commit: if a deposed leader runs a request, its
 * round fails, and the reply never leaves. {@code ReplicaBackend} then chooses the error. A round
 * that is certainly not applied gives {@code MOVED} or {@code TRYAGAIN}, which invite a retry. A
 * write in an undecided round gives {@code UNKNOWN}, because a retry could apply it twice.
 *
 * <p><b>A follower's read</b> has no commit that could fail, so {@code FollowerReads} holds it
 * until the replica has caught up.
 *
 * <p><b>Sentinel clients</b> are routed in the same way. The outbox closes their connection in
 * place of any of these errors, and {@code Switchover} closes the idle ones of a former leader.
 *
 * <p><b>A command on all keys</b> runs on the node's shards one after the other, as a pending
 * request that is routed again after each commit. It is not atomic across shards, so a write that
 * fails halfway also gives {@code UNKNOWN}.
 */
package dev.logkv.server.routing;
