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
 * <p>A group copies the range when it starts. Restarting the group would take many fsyncs just when
 * they are slow, so {@link LogKVDivision} replaces the copy.
 */
final class ElectionTimeout {
    private static final Class<?> RATIS_GROUP = LogKVDivision.class.getSuperclass();

    private ElectionTimeout() {}

    /** Sets it for the groups that start later, and for those that await their first election. */
    static void set(RaftProperties properties, long millis) {
        if (max(millis).compareTo(RaftServerConfigKeys.Rpc.timeoutMax(properties, null)) > 0) {
            RaftServerConfigKeys.Rpc.setTimeoutMax(
                    properties, max(millis)); // never below the minimum
        }
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min(millis));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max(millis));
    }

    /** Sets it for a running group. */
    static void set(RaftServer.Division group, long millis) {
        ((LogKVDivision) group).setTimeouts(min(millis), max(millis));
    }

    /**
     * Makes a follower or candidate wait anew, as a follower in the same term and with the same
     * vote. It takes the group's lock, whose holder may be waiting for the disk.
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

    /** Makes a follower that knows no leader a candidate. It takes the group's lock too. */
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
