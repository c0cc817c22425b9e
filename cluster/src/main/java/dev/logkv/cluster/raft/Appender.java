package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.NodeClock;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's log to one follower, on a thread of its own. This subclass corrects Ratis's
 * appender in three areas.
 *
 * <p>Snapshots: Ratis notifies a lagging follower, and expects it to install a snapshot through
 * Ratis. A LogKV replica fetches the snapshot itself, which may take minutes. So the notifications
 * are rate-limited, and stop once the follower can continue from the leader's log.
 *
 * <p>Latency: every commit waits for an appender thread, so the thread must neither miss a wake-up
 * nor be woken needlessly.
 *
 * <p>Lost replies: a missing reply must not block a membership change or a leadership transfer.
 *
 * <p>A follower that lacks committed entries gets the log every 10 ms, instead of entry by entry. A
 * commit needs only one of two followers, and only fewer messages lower a write's CPU time, which
 * is spread over dozens of thread switches. If the faster follower stalls, one round takes up to 10
 * ms longer. Appending on Netty's threads would save more switches, but a hung disk would then
 * block the network.
 */
final class Appender extends GrpcLogAppender {
    private static final long NOTIFICATION_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * How long after a snapshot notification the follower's reported snapshot index is trusted.
     * That index may advance, and the follower then rejects entries sent without a previous log
     * position, so it must be asked again.
     */
    private static final long ANSWER_VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The maximum heartbeat interval: half the default election timeout. */
    private static final long HEARTBEAT_MILLIS = 300;

    /** How long to batch entries for a follower that is not needed for the commit majority. */
    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long NONE = -1;
    private static final String CLOCK_PARAMETER = "logkv.clock";

    private final AwaitForSignal signal = new LatchedSignal();
    private final NodeClock clock;

    /**
     * The commit index that the follower is waiting for, as set by {@link #hurry}, or {@link
     * #NONE}.
     */
    private final AtomicLong awaited = new AtomicLong(NONE);

    /** Signaled to cut short the batching delay in {@link #collectIfSpare}. */
    private final LatchedSignal urgency = new LatchedSignal();

    private long notifiedNanos;

    private Appender(
            RaftServer.Division server, LeaderState state, FollowerInfo follower, NodeClock clock) {
        super(server, state, follower);
        this.clock = clock;
        notifiedNanos = clock.nanos() - NOTIFICATION_INTERVAL_NANOS;
    }

    /** Passes the clock through Ratis to the appenders that it creates. */
    static void setClock(Parameters parameters, NodeClock clock) {
        parameters.put(CLOCK_PARAMETER, clock, NodeClock.class);
    }

    /** The RPC type through which Ratis creates this class. It is instantiated by name. */
    static final class Rpc implements RpcType {
        @Override
        public String name() {
            return Rpc.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return new GrpcFactory(parameters) {
                @Override
                public LogAppender newLogAppender(
                        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
                    return new Appender(
                            server,
                            state,
                            follower,
                            parameters.getNonNull(CLOCK_PARAMETER, NodeClock.class));
                }
            };
        }
    }

    /** Implements {@link RaftGroup#hurry}, on any thread. */
    void hurry(long index) {
        if (getFollower().getCommitIndex() < index) {
            awaited.accumulateAndGet(index, Math::max);
            urgency.signal();
            notifyLogAppender();
        }
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
            long callId, boolean heartbeat) throws RaftLogIOException {
        long index = awaited.get();
        boolean announces = owesCommit();
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        if (request != null
                && (request.getLeaderCommit() >= index || (announces && !hasAppendEntries()))) {
            awaited.compareAndSet(index, NONE);
        }
        return request;
    }

    /**
     * Returns whether a heartbeat is due now, to tell the follower that its awaited index is
     * committed. A heartbeat can carry the commit index only if the follower has acknowledged all
     * entries.
     */
    private boolean owesCommit() {
        long index = awaited.get();
        return index != NONE
                && index <= getRaftLog().getLastCommittedIndex()
                && !hasPendingDataRequests()
                && !hasAppendEntries();
    }

    @Override
    public @Nullable TermIndex shouldNotifyToInstallSnapshot() {
        checkSilentNewcomer();
        recoverLostAcknowledgement();
        collectIfSpare();
        TermIndex start = super.shouldNotifyToInstallSnapshot();
        FollowerInfo follower = getFollower();
        // Stop notifying if the follower's snapshot ends just before the log starts. Ratis would
        // notify that follower forever.
        if (start == null
                || (follower.hasAttemptedToInstallSnapshot()
                        && clock.nanos() - notifiedNanos < ANSWER_VALID_NANOS
                        && follower.getNextIndex() >= start.getIndex()
                        && follower.getNextIndex() == follower.getSnapshotIndex() + 1)) {
            return null;
        }
        // Pause, or Ratis would notify in a busy loop while the follower fetches the snapshot.
        LockSupport.parkNanos(notifiedNanos + NOTIFICATION_INTERVAL_NANOS - clock.nanos());
        notifiedNanos = clock.nanos();
        return start;
    }

    /**
     * Returns the time until the next heartbeat, capped at {@link #HEARTBEAT_MILLIS}. Ratis derives
     * the interval from the leader's election timeout, but the follower's timeout may be shorter.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        FollowerInfo follower = getFollower();
        return owesCommit()
                ? 0
                : Math.min(
                        super.getHeartbeatWaitTimeMs(),
                        Math.max(
                                HEARTBEAT_MILLIS
                                        - follower.getLastRpcResponseTime().elapsedTimeMs(),
                                HEARTBEAT_MILLIS / 2
                                        - follower.getLastHeartbeatSendTime().elapsedTimeMs()));
    }

    /**
     * Wakes the appender thread only if there is something to send. Ratis also calls this after
     * each reply, when there usually is nothing.
     */
    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries()) {
            signal.signal();
        }
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    /**
     * Makes Ratis check whether a silent follower that is being added to the group has timed out.
     * Ratis itself checks only after that follower replies, or while the leader is idle. On a busy
     * shard, a new follower that has died would thus block all later membership changes. For such a
     * follower, {@code onFollowerSuccessAppendEntries} does nothing but schedule the check.
     */
    private void checkSilentNewcomer() {
        FollowerInfo follower = getFollower();
        if (follower.getLastRpcResponseTime().elapsedTimeMs() > 2 * HEARTBEAT_MILLIS
                && getLeaderState().isFollowerBootstrapping(follower)) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /**
     * Raises the follower's match index to the commit index in its heartbeat replies, since the
     * follower must have every entry that it has committed. If the acknowledgement of the last
     * entry is lost, Ratis does not resend the entry, so the leadership of an idle shard could
     * otherwise never be transferred to this follower.
     */
    private void recoverLostAcknowledgement() {
        FollowerInfo follower = getFollower();
        long committed = follower.getCommitIndex();
        if (committed > follower.getMatchIndex()
                && committed < follower.getNextIndex()
                && follower.updateMatchIndex(committed)) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /**
     * Waits briefly for more entries if this follower lacks committed entries, which shows that
     * commits succeed without it. Batching saves most of its messages and fsyncs. If the faster
     * follower stalls, this follower catches up with the next batch, and the two swap roles. A new
     * leader does not wait, because it does not know its followers' progress yet.
     */
    private void collectIfSpare() {
        urgency.clear();
        if (awaited.get() == NONE
                && getServer().getInfo().isLeaderReady()
                && getFollower().getMatchIndex() < getRaftLog().getLastCommittedIndex()
                && !getLeaderState().isFollowerBootstrapping(getFollower())) {
            try {
                urgency.await(BATCH_NANOS, TimeUnit.NANOSECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * A signal that is remembered until the next wait. Ratis's own class loses a signal sent before
     * the wait, which delays an entry until the next heartbeat.
     */
    private static final class LatchedSignal extends AwaitForSignal {
        private final Semaphore signals = new Semaphore(0);

        LatchedSignal() {
            super("appender");
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            boolean signaled = signals.tryAcquire(time, unit);
            clear();
            return signaled;
        }

        void clear() {
            signals.drainPermits();
        }

        @Override
        public void signal() {
            signals.release();
        }
    }
}
