/**
 * This node's replica of one shard: a store, the Raft group that feeds it, and the thread that
 * keeps both in the state that the placement asks for.
 *
 * <h2>When a reply may be sent</h2>
 *
 * <p>The leader runs a round (see docs/reference/glossary.md) against its own store, and only then
 * proposes the round's <i>effects</i> (its writes). Followers thus run no commands, and nothing
 * needs to be deterministic. The price is that the round was computed before Raft ordered it,
 * perhaps by a leader that had already been deposed. So the {@link Entry} carries its <i>basis</i>:
 * the term in which the round began, and the last accepted round that it saw. Every replica accepts
 * the entry only if it was logged in that term and that round is still the last ({@link
 * ReplicaStore#apply}). The test depends only on the log, so all replicas decide alike.
 *
 * <p>An accepted round has therefore read exactly the state that precedes it in the log, and a
 * majority has fsynced it. Its replies are sent when this replica has applied it, so the next round
 * sees its writes. The entry was committed between the arrival of the commands and their replies,
 * which makes them linearizable. A round that only reads needs the proof that no other leader has
 * committed a write in the meantime, which {@code ReadIndex} gets without an entry. A follower gets
 * the same proof before it reads, from {@code CatchUp}.
 *
 * <p>A split is a round too, so every later round has it as a predecessor and knows the narrower
 * slots. The new shard starts from the state at that entry. No slot thus ever has two writers.
 *
 * <h2>What a failed commit undoes</h2>
 *
 * <p>Nothing in the store: effects reach it only by being applied, at the leader as at a follower.
 * The server drops its pending writes and replaces the round's replies. What it may tell the
 * clients depends on what {@code ShardMachine} can prove.
 *
 * <ul>
 *   <li>The round <i>failed</i> if it was never appended, if its entry was skipped, or if an entry
 *       of a later term was applied first. In the last case it can no longer be logged in its own
 *       term. Its commands may be repeated.
 *   <li>It is <i>undecided</i> if none of this has happened when a timeout passes or the replica
 *       stops. Its entry may still be accepted, so a client that wrote is told that the outcome is
 *       unknown. The next round need not wait: unless it has seen the undecided round, the two have
 *       the same predecessor, and at most one is accepted.
 * </ul>
 *
 * <p>If the data changes other than by a commit that the server was told has succeeded, the next
 * round gets a new epoch. The server then discards what it had derived from the old data.
 *
 * <h2>Threads</h2>
 *
 * <ul>
 *   <li>The server's thread for the shard begins and commits rounds, one at a time, and owns the
 *       fields of {@link ShardReplica} that describe them. It does not wait for the commit, and
 *       what it shares with another shard's rounds is thread-safe.
 *   <li>The group's applying thread writes the entries to the store, and completes the round's
 *       future. The monitor of {@link ReplicaStore} keeps the applied position and the data in step
 *       for other threads that sync or hash the store; it is not held during the fsync.
 *   <li>The thread of {@link LocalShard} opens, replaces and closes the store, starts and stops the
 *       group, and runs {@code Leadership}, {@code LogRetention} and {@code Stalemate}. It may
 *       block for as long as a copy takes, so the timeout of a round is checked by the node's tick
 *       instead.
 *   <li>The network's threads serve checkpoints to other nodes ({@link SnapshotSource}).
 * </ul>
 *
 * <h2>Why a replica may be replaced</h2>
 *
 * <p>A store holds only committed entries, so any other replica's store that is at least as new as
 * the start of this replica's log can replace the local store. The vote and the log are different:
 * they are promises to the other voters. A replica keeps its vote when it takes a snapshot, and its
 * log unless the snapshot supersedes it. A replica that has lost them could help to elect a leader
 * that lacks acknowledged writes, so it starts only after the leader has confirmed that it is not a
 * voter ({@code Voters.checkMayStartAfresh}). It is then added like a new replica.
 */
package dev.logkv.cluster.replica;
