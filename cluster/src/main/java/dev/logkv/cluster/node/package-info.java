/**
 * A member of a cluster: its directory, how it founds, joins or recovers a cluster, and the running
 * node that the server sees as a {@link dev.logkv.server.spi.Cluster}.
 *
 * <h2>Starting</h2>
 *
 * <p>{@link NodeOpener} binds the Raft port before it changes the directory, so that a port in use
 * leaves it as it was. The identity file is the commit point of founding and joining: it is written
 * last, and until it exists the same command can be repeated. The id in it is random, so a node
 * that has lost its disk returns as a stranger and never as a voter that has forgotten its votes.
 * {@code DirectoryConversion} and {@code Recovery} change existing data, so each first writes a
 * file that keeps the directory from being opened in the old way. {@code Bootstrap} argues why
 * peers found only one cluster.
 *
 * <h2>Running</h2>
 *
 * <p>No node directs another. The leader of shard 0 only commits the next placement ({@code
 * Administration}), and {@code Gossip} spreads it. Each node stores it, and then starts the
 * replicas that it is assigned; each shard's leader changes its own voters. A move is thus not a
 * procedure with a coordinator and a progress record, but a difference that every step makes
 * smaller, and one that is interrupted needs no recovery.
 *
 * <p>The {@link dev.logkv.server.spi.Topology} by which the server routes is derived from the same
 * placement and reports. It may be stale without harm: a replica that does not lead refuses to
 * begin a round, and one that wrongly believes that it leads cannot commit it.
 *
 * <h2>Threads</h2>
 *
 * <ul>
 *   <li>{@code logkv-cluster} runs the tick, ten times a second and after each change. It starts
 *       shards, times out rounds, sends this node's report and publishes the topology. It never
 *       waits for another node, since a silent one is what it has to notice. Once the node runs,
 *       only this thread adds or removes shards and replaces the topology; the server reads that as
 *       one immutable value.
 *   <li>The two {@code logkv-cluster-admin} threads do what may block: the operator's requests,
 *       digests and periodic cleaning.
 *   <li>gRPC's threads answer other nodes and receive their replies. They update the reports and
 *       clocks, and apply placements, which {@code ClusterNode} serializes and stores before it
 *       publishes them.
 *   <li>{@code logkv-cluster-disk} times an fsync every second.
 *   <li>{@code logkv-shard-N} runs each replica; see {@link dev.logkv.cluster.replica}.
 * </ul>
 *
 * <p>On an idle node, all periodic tasks run less often; see {@link
 * dev.logkv.cluster.base.Activity}. Raft's heartbeats and election timers never slow down.
 *
 * <h2>Failing</h2>
 *
 * <p>An unreachable node or a missing leader is expected, and the work is tried again. A corrupt
 * store is replaced. Any other failure of the tick or of a replica, such as a log that cannot be
 * written, stops the whole node through {@code ClusterNode.fail}. Raft tolerates a member that has
 * stopped, but not one that continues with a state it cannot vouch for. An exhausted heap is such a
 * failure. A thread that cannot be started is one only inside Ratis; the node's own tasks try
 * again.
 */
package dev.logkv.cluster.node;
