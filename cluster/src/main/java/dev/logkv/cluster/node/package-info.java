/**
 * A member of a cluster: its directory, how it founds, joins or recovers a cluster, and the running
 * node that the server sees as a {@link dev.logkv.server.spi.Cluster}.
 *
 * <h2>Starting</h2>
 *
 * <p>{@link NodeOpener} binds the Raft port before it changes the directory, so that a port in use
 * leaves the directory unchanged. The identity file is the commit point of founding and joining: it
 * is written last, and until it exists the same command can be repeated. The id in it is random, so
 * a node that has lost its disk returns as a new member and never as a voter that has forgotten its
 * votes. {@code DirectoryConversion} and {@code Recovery} change existing data, so each first
 * writes a file that keeps the directory from being opened as the former store or member. {@code
 * Bootstrap} explains why nodes that start together create only one cluster.
 *
 * <h2>Running</h2>
 *
 * <p>No node directs another. The leader of shard 0 only commits the next placement, which assigns
 * replicas to nodes ({@code Administration}), and {@code Gossip} spreads it. Each node stores the
 * placement, and then starts the replicas that it is assigned; each shard's leader changes its own
 * voters. Moving a replica therefore needs no coordinator or progress record. Each step brings the
 * actual state closer to the placement, so an interrupted move needs no recovery.
 *
 * <p>The {@link dev.logkv.server.spi.Topology} by which the server routes is derived from the same
 * placement and reports. It may be stale without harm: a replica that does not lead refuses to
 * begin a round (a batch of commands), and a deposed leader cannot commit its round.
 *
 * <h2>Threads</h2>
 *
 * <ul>
 *   <li>{@code logkv-cluster} runs the tick, ten times a second and after each change. It starts
 *       shards, times out rounds, sends this node's report and publishes the topology. It never
 *       waits for another node, because it must detect unresponsive nodes. Once the node runs, only
 *       this thread adds or removes shards and replaces the topology; the server reads the topology
 *       as one immutable value.
 *   <li>The two {@code logkv-cluster-admin} threads run the blocking work: the operator's requests,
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
 * stopped, but not one that continues with a possibly inconsistent state. An exhausted heap is such
 * a failure. A failure to start a thread is fatal only inside Ratis; the node's own tasks try
 * again.
 */
package dev.logkv.cluster.node;
