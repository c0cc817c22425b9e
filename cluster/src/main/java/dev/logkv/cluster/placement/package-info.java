/**
 * Where replicas should be, and what a node has heard about where they are. The package has no
 * thread and does no I/O, so its decisions can be tested without a cluster.
 *
 * <p>It holds two kinds of knowledge, which deserve different trust. The {@link Placement} is the
 * goal. It is replicated: the {@link Planner} derives a version from the one before, and shard 0
 * accepts it only if its predecessor is still current. All nodes therefore see the same sequence of
 * versions, though some see it late or skip part of it. A {@link Report} is an observation. Its
 * sender writes it, no one agrees on it, and it may be stale or missing.
 *
 * <p>Neither gives a node a vote or the right to answer a command; only a shard's Raft log does. A
 * stale placement or report may delay a move, redirect a client to a former leader, or cause a
 * needless snapshot, but it never causes a write to commit. This is why no lock spans the parts of
 * the {@link ClusterView}: the node's threads and the network's update them independently, and a
 * reader may see a placement that is newer or older than the reports.
 *
 * <p>Time is the exception, because a leader's clock decides which keys expire, and Raft cannot
 * check it. {@link Clocks} compares it with the other nodes' clocks, and a leader whose clock
 * disagrees with the majority uses the majority's time until another node takes over.
 */
package dev.logkv.cluster.placement;
