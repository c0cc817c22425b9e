/**
 * Lanes: each runs the commands on one store, in {@linkplain dev.logkv.server.lane.Lane rounds}. A
 * standalone server has one lane. A node of a cluster has one for each replica, and a <i>home</i>
 * lane without data. A {@link dev.logkv.server.lane.Backend} makes a lane standalone or replicated.
 *
 * <p><b>Threads.</b> Every round begins and ends on the event loop. A lane has its own keyspace,
 * dispatcher, watches, blocked clients and outbox. The state that lanes share is in {@code node},
 * in a few counters, or in the memory budget of the rank trees. A lane affects another lane in
 * three ways, all on the loop: it wakes a client or submits a job, it releases a client's watches,
 * and it appends an invalidation to the outbox that has the client's replies. A commit may complete
 * on any thread, and continues on the loop. Other lanes run their rounds meanwhile.
 *
 * <p><b>A round</b> has three steps, and the next round starts only after the third.
 *
 * <ol>
 *   <li>{@code Turns} gives each queued client a {@code Turn}, in which it runs a short pipeline,
 *       until the round reaches a limit of commands, bytes or time. Handlers write to the
 *       <i>overlay</i>, a buffer of pending writes, not to the store, and read through it, so each
 *       sees all earlier commands. A turn that does not fit continues in the next round, before any
 *       other client's.
 *   <li>The backend commits the overlay's effects as one atomic batch. All clients of the round
 *       share that write and its fsync, which is why the rate rises with the number of clients.
 *   <li>The outbox sends the replies.
 * </ol>
 *
 * <p>{@code Lane} schedules the rounds, {@code Round} has their stages, and {@code LaneFactory}
 * builds both. In a <i>sweep</i>, the first step runs the server's own {@code Chores} instead of
 * clients: eviction, splits, expiry and the builds of search indexes.
 *
 * <p>Commands are thus serial, and {@code INCR}, {@code EXEC} and scripts need no locks or retries.
 * Rounds do not overlap, because the next one would read writes whose commit could still fail. A
 * command that writes more than fits into a commit after a full round <i>spills</i>: it writes to
 * the store in several commits, and {@code UndoLog} keeps it atomic. A read with a large reply runs
 * after the round, on a snapshot from its place in the command order ({@code DeferredReads}).
 *
 * <p><b>Waits.</b> Each {@code Attempt} to run a request ends with an {@code Outcome}, and {@code
 * Waits} begins every wait that follows from one. A wait that <i>keeps the turn</i> makes the
 * lane's other clients wait too, if the turn has begun. Only waits for the server's own work do
 * that, and a turn waits for what can be foreseen before it begins. The lane never waits for a
 * client.
 *
 * <table>
 * <caption>Why a request waits</caption>
 * <tr><th>it waits for<th>decided by<th>keeps its turn
 * <tr><td>the next round, because this one is full<td>{@code Turns}<td>yes
 * <tr><td>a disk read<td>{@code Parking}<td>yes
 * <tr><td>the build of a rank tree<td>{@code Parking}<td>yes
 * <tr><td>the end of a write stall<td>{@code node.Pause}<td>yes
 * <tr><td>a shard thread, because it needs several commits<td>{@code Execution}<td>yes
 * <tr><td>the event loop, because a shard thread cannot run it<td>{@code Offload}<td>yes
 * <tr><td>memory for the replies of its turn<td>{@code connection.OutputQueue}<td>no turn has begun
 * <tr><td>memory for its own reply<td>{@code connection.OutputQueue}<td>no
 * <tr><td>the next turn, after too many large replies<td>{@code connection.OutputRule}<td>no
 * <tr><td>its client to read earlier replies<td>{@code connection.Client}<td>no turn has begun
 * <tr><td>memory for the rest of its bytes<td>{@code connection.InputQueue}<td>it is in no turn yet
 * <tr><td>its client's replies from other shards<td>{@code connection.Fanout}<td>no
 * <tr><td>another lane, after this one has replied<td>{@code Turns}<td>no
 * <tr><td>a change of its keys, as {@code BLPOP} does<td>{@code BlockedClients}<td>no
 * <tr><td>an operation on another thread, as {@code SAVE} does<td>{@code Execution}<td>no
 * <tr><td>the end of {@code CLIENT PAUSE}<td>{@code node.Pause}<td>no
 * <tr><td>a leader<td>{@code routing.Leaders}<td>no
 * <tr><td>the cluster's format, before its first JSON document or index<td>{@code Waits}<td>no
 * <tr><td>the build of a search index<td>{@code Waits}<td>no
 * <tr><td>a follower to catch up<td>{@code routing.FollowerReads}<td>a follower has no turns
 * <tr><td>the end of a large command that it has overtaken<td>{@code EarlierState}<td>it is a single read
 * </table>
 *
 * <p>{@code measure.Delays} reports the long waits, except those that a client has chosen. A
 * request that waits for keys, a pause, a leader or reply memory is dropped if its client closes.
 *
 * <p><b>Shard threads.</b> With several shards, the first step passes the {@linkplain
 * dev.logkv.server.command.Command#isShardLocal local} requests to a shard thread, as one {@code
 * Offload}. That thread then owns the lane's keyspace and reply buffer, and the loop serves other
 * lanes. The thread has copies of the sessions, and changes nothing of a client or the node: the
 * loop handles the replies, events and statistics afterwards, in order. Every other use of the
 * lane's data is part of a round, or waits in {@link dev.logkv.server.lane.Lane#whenOnLoop}. To the
 * rest of the node, an offload thus looks like a round that has run when it was admitted, and
 * commits slowly. Two cases end an offload early, and the round continues on the loop:
 *
 * <ul>
 *   <li>a command has changed a key for which a client is blocked, and that client comes next;
 *   <li>a request needs the node's shared state, or more than a thread's share of the memory. It is
 *       undone and retried ({@link dev.logkv.server.spi.Postponed}).
 * </ul>
 *
 * <p>A request that must spill while it runs on the loop is undone, and retried in the next
 * offload, where it may spill. This also applies with one shard and on a standalone server. A
 * standalone server meanwhile serves reads in a second lane, from a snapshot taken before the
 * offload ({@link dev.logkv.server.lane.EarlierState}). No write of the offload has been
 * acknowledged yet, so these reads are ordered before it. The second lane also answers the commands
 * that set up or check a connection, as it does on a cluster node while a busy script polls the
 * event loop ({@code node.BusyScripts}).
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
 * <p><b>An {@link OutOfMemoryError}</b> outside a savepoint's handler is never caught in a round.
 * The lane is {@linkplain Lane#abandon abandoned} with its uncommitted writes.
 *
 * <p><b>A failed commit</b> discards the writes of the whole round, because the overlay was drained
 * and the store is the only copy. Each reply that wrote, or used data after a write, becomes an
 * error; on a leader, so does each reply that used any data. Blocked clients are checked again,
 * since popped elements are back. Watches that the round made dirty stay dirty, which costs a retry
 * and is safe. On a replica the entry may still be applied later, without any events. The lane then
 * <i>distrusts</i> its data: all its watches become dirty, and client-side caches are invalidated.
 * It does the same when a leadership ends.
 *
 * <p><b>Lookups.</b> Before a client's turn, {@code Lookups} reads the keys and members that the
 * next requests of several clients name, all together, so that their cache misses overlap. The
 * overlay caches the results until the round ends, and handlers find them there with ordinary
 * reads. Pending writes take precedence over cached results.
 *
 * <p><b>Disk reads: park, load, retry.</b> The method is H-Store's anti-caching (DeBrabant et al.,
 * VLDB 2013). A round runs in {@link dev.logkv.engine.serving.CacheOnly}, so a read that would wait
 * for the disk throws {@link dev.logkv.engine.serving.CacheMiss} instead.
 *
 * <ol>
 *   <li>If the lookups have found a request's data on disk, its client <i>parks</i> ({@code
 *       Parking}) without running it. After a miss that they could not foresee, the savepoint first
 *       undoes the request. The client's earlier replies leave with the round. Other clients
 *       continue, unless its turn has begun.
 *   <li>{@code Loaders} read all that the lookups have missed for that client, in parallel. Where
 *       reads depend on reads, they <i>rehearse</i> the command: they run its handler on a private
 *       keyspace and discard all output ({@code Rehearsals}). After an unforeseen miss, they also
 *       rehearse the rest of the client's transaction and {@code Pipeline}.
 *   <li>The request is admitted again, as after {@code CLIENT PAUSE}. It is checked against the
 *       current user, leader and watches, and runs from the start.
 * </ol>
 *
 * <p>Only immutable blocks cross threads, never a result. A request thus takes effect in the one
 * attempt that completes, as if it had arrived then. There are no key locks, a stale or wrong
 * rehearsal costs only time, and Raft sees nothing of this. An undone attempt must leave no trace:
 * {@code EXEC} restores its transaction and watches, and the attempt's {@code Tally} and {@code
 * keyspace.CommandTrace} are dropped with its statistics and events. All attempts share a random
 * seed, or {@code SPOP} would favor cached members. Scripts are not rehearsed, because loaders have
 * no interpreter. Only the nested command that has missed is rehearsed, so a script parks once for
 * each read that its declared keys do not cover.
 *
 * <p>A request also parks while {@code Divisions} builds the rank tree of its sorted set.
 *
 * <p>Work that cannot park reads <i>inline</i>: it blocks its thread on the disk. These cases are
 * counted for {@code INFO}:
 *
 * <ul>
 *   <li>a request that has parked too often, or reads more than a rehearsal may, such as {@code
 *       KEYS} on a large store. This bounds starvation, and reports a read that fails;
 *   <li>the rest of a transaction after a command that is not {@linkplain
 *       dev.logkv.server.command.Command#isRepeatable repeatable}, such as {@code SCRIPT FLUSH};
 *   <li>a blocked command that resumes, since no other command may come between the push and the
 *       pop, and the check of watched keys after {@code SWAPDB}.
 * </ul>
 *
 * <p><b>Write stalls.</b> A commit that waited for the store would stop the reads too. A standalone
 * lane therefore asks its committer before each round, and {@code node.Pause} holds the writers
 * back for as long as the store says. On a replica, a stall delays only that shard, but also its
 * reads, since they wait for the round in flight.
 */
package dev.logkv.server.lane;
