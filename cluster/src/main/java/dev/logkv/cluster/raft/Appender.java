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
 * Ratis's sender of the log to one follower, which runs on a thread of its own at the leader.
 *
 * <p>Two corrections concern snapshots. Ratis expects a notified follower to install one through
 * it, whereas a replica fetches its own, which may take minutes. So the notifications are paced,
 * and they end when the follower's store reaches the log. Two others concern latency: every round
 * waits for this thread, so it must neither miss a wake-up nor get one for nothing. The rest make
 * up for replies that never arrive.
 */
final class Appender extends GrpcLogAppender {
    private static final long NOTIFICATION_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A follower refuses entries without a predecessor once its snapshot index has advanced. */
    private static final long ANSWER_VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Half the default election timeout. */
    private static final long HEARTBEAT_MILLIS = 300;

    /** How long entries are collected for a follower that the majority does not need. */
    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long NONE = -1;
    private static final String CLOCK_PARAMETER = "logkv.clock";

    private final AwaitForSignal signal = new LatchedSignal();
    private final NodeClock clock;

    /** The index whose commit the follower waits to learn of. */
    private final AtomicLong awaited = new AtomicLong(NONE);

    /** Ends the collection of a batch. */
    private final LatchedSignal urgency = new LatchedSignal();

    private long notifiedNanos;

    private Appender(
            RaftServer.Division server, LeaderState state, FollowerInfo follower, NodeClock clock) {
        super(server, state, follower);
        this.clock = clock;
        notifiedNanos = clock.nanos() - NOTIFICATION_INTERVAL_NANOS;
    }

    /** Passes the clock through Ratis to the senders that it creates. */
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

    /** A heartbeat can carry the commit index only if the follower has acknowledged all entries. */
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
        // Ratis would notify forever if the follower's snapshot ends just before the log starts.
        if (start == null
                || (follower.hasAttemptedToInstallSnapshot()
                        && clock.nanos() - notifiedNanos < ANSWER_VALID_NANOS
                        && follower.getNextIndex() >= start.getIndex()
                        && follower.getNextIndex() == follower.getSnapshotIndex() + 1)) {
            return null;
        }
        // It would also notify in a busy loop while the follower fetches the snapshot.
        LockSupport.parkNanos(notifiedNanos + NOTIFICATION_INTERVAL_NANOS - clock.nanos());
        notifiedNanos = clock.nanos();
        return start;
    }

    /**
     * Ratis derives the interval from the leader's election timeout, but a follower's may be less.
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

    /** Ratis also wakes the sender after each reply, when there is usually nothing to send. */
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
     * Ratis checks a newcomer's timeout only after its reply, or while the leader is idle. On a
     * busy shard, one that has died would thus block every later change of the voters. For a
     * newcomer, this callback only schedules that check.
     */
    private void checkSilentNewcomer() {
        FollowerInfo follower = getFollower();
        if (follower.getLastRpcResponseTime().elapsedTimeMs() > 2 * HEARTBEAT_MILLIS
                && getLeaderState().isFollowerBootstrapping(follower)) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /**
     * If the acknowledgement of the last entry is lost, Ratis does not send that entry again. An
     * idle shard could then never be handed over to this follower. But the replies to heartbeats
     * name the last entry that it has committed, and therefore has.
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
     * A follower that lacks committed entries is not the one for which rounds wait. Sending it
     * batches saves most of its messages and fsyncs. If the other one stalls, this one catches up
     * with the next batch, and they swap roles. A new leader does not know yet what they have.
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

    /** Ratis loses a signal that precedes the wait, which delays an entry until a heartbeat. */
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
