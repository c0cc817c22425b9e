/**
 * Raft, and the connections between nodes. This is the only package that uses Apache Ratis or the
 * gRPC inside it, and no type of theirs appears in a signature that other packages use. It knows
 * nothing of stores, rounds or placements.
 *
 * <p>A node has one {@link RaftHost}, which owns the port. It starts a {@link RaftGroup} from a
 * {@link RaftDirectory} and a {@link StateMachine}. The group promises what the Raft paper does: an
 * entry is applied only once a majority has fsynced it, and every member applies the same entries
 * in the same order. The {@link PeerNetwork} carries all other requests on the same port.
 *
 * <h2>Threads</h2>
 *
 * <p>A proposal is appended to the log in memory on the caller's thread. Ratis does the rest on its
 * own. For each group, one thread writes and fsyncs the log, one per follower sends it ({@code
 * Appender}), and one applies committed entries. Requests from other nodes arrive on gRPC's
 * threads; those of the {@code PeerNetwork} may block there. The methods of a {@code RaftGroup} may
 * be called on any thread, but the files of a {@code RaftDirectory} belong to Ratis while the group
 * runs.
 *
 * <h2>What a reply proves</h2>
 *
 * <p>A successful reply to a proposal proves that it was committed. A failure proves nothing once
 * the entry is in the leader's log: a leader that steps down fails all its pending requests, yet
 * its successor may have their entries and commit them. The state machine is therefore told when a
 * proposal is appended, and which applied entry was which proposal, and can work out the outcome
 * from the log alone.
 *
 * <h2>Corrections</h2>
 *
 * <p>Where Ratis departs from the paper, this package corrects it, so that no other layer needs to
 * know.
 *
 * <ul>
 *   <li>A majority must consist of distinct voters that remember their promises. Ratis answers a
 *       request that was meant for a former node at the same address, grants a vote before the
 *       rename of its file is durable, and acknowledges a repeated entry whose first copy still
 *       awaits its fsync. Each could let a majority forget a vote or an entry. {@code
 *       RaftInterceptor} refuses the misdirected request, syncs the vote, and withdraws the early
 *       acknowledgement.
 *   <li>A follower must not vote for a candidate that lacks an entry that it acknowledges. Ratis
 *       lets a vote pass between the checks of an append and its write, and after a truncation
 *       takes new entries for fsynced; see {@code LogKVDivision.appendEntriesAsync}.
 *   <li>A full disk must not cost a replica its vote. Ratis replaces the vote's file even if it
 *       could not write the new one. {@code VoteFile} records an upper bound of the term
 *       separately.
 *   <li>A power loss must not stop a replica. Ratis takes a partly written last entry for
 *       corruption, and all replicas can lose power together. {@code TornTail} removes such an
 *       entry, which was never acknowledged.
 *   <li>The log must resume where the state machine ends. Ratis's own snapshots purge the log
 *       before the new state is installed, so they are disabled, and a replica replaces its store
 *       while its group is stopped. {@link RaftDirectory#alignWith} then drops a log that no longer
 *       fits, but never the vote.
 *   <li>A majority that runs must be able to elect a leader. A member that Ratis has started as a
 *       newcomer does not vote before it has heard from a leader; {@link RaftGroup#startVoting}
 *       ends that wait.
 *   <li>An entry must be sent at once. Ratis's sender can miss its wake-up and sleep until the next
 *       heartbeat; see {@code Appender}.
 *   <li>A leader must learn what a follower has. In Ratis, a lost acknowledgement goes unrepaired
 *       until the next entry is acknowledged; {@code Appender} also uses the commit index in
 *       heartbeat replies.
 *   <li>A group must be able to close. Ratis waits forever for an entry whose application has
 *       thrown, so {@code RatisStateMachine} reports the failure instead of throwing it. Closing a
 *       group can also deadlock with the group's own threads; see {@code LogKVDivision.close}.
 * </ul>
 *
 * <p>Ratis's linearizable reads are not offered, because they can be stale on a deposed leader
 * (docs/internals/design/decisions.md).
 */
package dev.logkv.cluster.raft;
