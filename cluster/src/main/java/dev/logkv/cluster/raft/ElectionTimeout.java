package dev.logkv.cluster.raft;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.LogKVDivision;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;

/**
 * Sets the range from which Ratis picks an election timeout. Safety never depends on it.
 *
 * <p>A group copies the range when it starts. {@link LogKVDivision} replaces that copy in the
 * running group, because a restart needs many fsyncs, and the timeout is raised exactly when the
 * disk is slow.
 */
final class ElectionTimeout {
    private static final Class<?> RATIS_GROUP = LogKVDivision.class.getSuperclass();

    private ElectionTimeout() {}

    /** Sets the timeout for groups that start later or still await their first election. */
    static void set(RaftProperties properties, long millis) {
        if (max(millis).compareTo(RaftServerConfigKeys.Rpc.timeoutMax(properties, null)) > 0) {
            // Raise the maximum first, so that it is never below the minimum.
            RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max(millis));
        }
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min(millis));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max(millis));
    }

    /** Sets the timeout of a running group. */
    static void set(RaftServer.Division group, long millis) {
        ((LogKVDivision) group).setTimeouts(min(millis), max(millis));
    }

    /**
     * Restarts the election timer of a follower or candidate, by making it a follower with the same
     * term and vote. May block on the group's lock, whose holder may be waiting for the disk.
     */
    static void restart(RaftServer.Division group) {
        try {
            Method follow =
                    RATIS_GROUP.getDeclaredMethod(
                            "changeToFollower",
                            long.class,
                            boolean.class,
                            boolean.class,
                            Object.class,
                            AtomicBoolean.class);
            follow.setAccessible(true);
            synchronized (group) {
                DivisionInfo info = group.getInfo();
                if (info.getLifeCycleState() == LifeCycle.State.RUNNING
                        && (info.isFollower() || info.isCandidate())) {
                    follow.invoke(
                            group,
                            info.getCurrentTerm(),
                            true,
                            false,
                            "a shorter election timeout",
                            new AtomicBoolean());
                }
            }
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("cannot restart the election timer", e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis is not supported", e);
        }
    }

    /**
     * Starts an election if this member is a follower without a known leader. May block on the
     * group's lock.
     */
    static void expire(RaftServer.Division group) {
        try {
            Method stand = RATIS_GROUP.getDeclaredMethod("changeToCandidate", boolean.class);
            stand.setAccessible(true);
            synchronized (group) {
                DivisionInfo info = group.getInfo();
                if (info.getLifeCycleState() == LifeCycle.State.RUNNING
                        && info.isFollower()
                        && info.getLeaderId() == null) {
                    stand.invoke(group, false);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot start an election", e);
        }
    }

    private static TimeDuration min(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    private static TimeDuration max(long millis) {
        return min(millis * 5 / 3);
    }
}
