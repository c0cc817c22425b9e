package dev.logkv.cluster;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/** Ratis's sender of the log to one follower, with four corrections. */
final class Appender extends GrpcLogAppender {
    private static final long NOTIFICATION_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A follower refuses entries without a predecessor once its snapshot index has advanced. */
    private static final long ANSWER_VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AwaitForSignal signal = new LatchedSignal();
    private long notifiedNanos = System.nanoTime() - NOTIFICATION_INTERVAL_NANOS;

    private Appender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        super(server, state, follower);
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
                    return new Appender(server, state, follower);
                }
            };
        }
    }

    @Override
    public @Nullable TermIndex shouldNotifyToInstallSnapshot() {
        TermIndex start = super.shouldNotifyToInstallSnapshot();
        FollowerInfo follower = getFollower();
        // Ratis would notify forever if the follower's snapshot ends just before the log starts.
        if (start == null
                || (follower.hasAttemptedToInstallSnapshot()
                        && System.nanoTime() - notifiedNanos < ANSWER_VALID_NANOS
                        && follower.getNextIndex() >= start.getIndex()
                        && follower.getNextIndex() == follower.getSnapshotIndex() + 1)) {
            return null;
        }
        // It would also notify in a busy loop while the follower fetches the snapshot.
        LockSupport.parkNanos(notifiedNanos + NOTIFICATION_INTERVAL_NANOS - System.nanoTime());
        notifiedNanos = System.nanoTime();
        return start;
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

    /** Ratis loses a signal that precedes the wait, which delays an entry until a heartbeat. */
    private static final class LatchedSignal extends AwaitForSignal {
        private final Semaphore signals = new Semaphore(0);

        LatchedSignal() {
            super("appender");
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            boolean signaled = signals.tryAcquire(time, unit);
            signals.drainPermits();
            return signaled;
        }

        @Override
        public void signal() {
            signals.release();
        }
    }
}
