package org.apache.ratis.server.impl;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.Preconditions;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;

/**
 * A member of a Raft group whose timeouts can change while it runs, and whose writes need fewer
 * thread switches. Internal to LogKV.
 *
 * <p>Ratis keeps the timeouts in final fields, but always reads them through {@link #properties}.
 * Only a class in its package can override that method, and the others here.
 */
@NullMarked
public final class LogKVDivision extends RaftServerImpl {
    private record Timeouts(
            TimeDuration minRpcTimeout,
            TimeDuration maxRpcTimeout,
            TimeDuration rpcSleepTime,
            TimeDuration rpcSlownessTimeout)
            implements DivisionProperties {}

    private static final ExecutorService CALLER = MoreExecutors.newDirectExecutorService();

    private volatile DivisionProperties timeouts = super.properties();

    private LogKVDivision(RaftServer server, RaftGroupId id, StateMachine machine)
            throws IOException {
        super(
                RaftGroup.valueOf(id),
                machine,
                (RaftServerProxy) server,
                RaftStorage.StartupOption.RECOVER);
    }

    /**
     * Starts a group from its files, as {@link RaftServer#groupManagement} does: on the server's
     * thread for that, which is never interrupted, and for which the server waits when it closes.
     */
    public static void add(RaftServer server, RaftGroupId id, StateMachine machine)
            throws IOException {
        Supplier<ExecutorService> thread = read(server, "implExecutor");
        Map<RaftGroupId, CompletableFuture<RaftServerImpl>> groups =
                read(read(server, "impls"), "map");
        Callable<Boolean> start =
                () -> {
                    Preconditions.assertTrue(!groups.containsKey(id), "the group is running");
                    var group = new LogKVDivision(server, id, machine);
                    groups.put(id, CompletableFuture.completedFuture(group));
                    try {
                        Preconditions.assertTrue(group.start(), "the group has not started");
                        return true;
                    } catch (Throwable failure) {
                        groups.remove(id);
                        throw failure;
                    }
                };
        try {
            thread.get().submit(start).get();
        } catch (ExecutionException e) {
            throw IOUtils.toIOException(e);
        } catch (RejectedExecutionException e) {
            throw new IOException("the Raft server is closed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw IOUtils.toInterruptedIOException("interrupted while " + id + " starts", e);
        }
    }

    /** Returns a private field of an object of Ratis. */
    @SuppressWarnings({
        "unchecked",
        "TypeParameterUnusedInFormals"
    }) // the fields' types are generic
    public static <T> T read(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return (T) field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis is not supported", e);
        }
    }

    @Override
    public DivisionProperties properties() {
        return timeouts;
    }

    /** Sets the range of the election timeout. */
    public void setTimeouts(TimeDuration min, TimeDuration max) {
        timeouts = new Timeouts(min, max, timeouts.rpcSleepTime(), timeouts.rpcSlownessTimeout());
    }

    /** Returns the sender of the log to a follower, if this member leads. */
    public Optional<LogAppender> appender(RaftPeerId follower) {
        return getRole().getLeaderState().flatMap(leader -> leader.getLogAppender(follower));
    }

    /**
     * A follower replies to an append on the thread that has completed it. A leader uses this
     * executor only for a request that blocks.
     */
    @Override
    ExecutorService getServerExecutor() {
        return getInfo().isLeader() ? super.getServerExecutor() : CALLER;
    }

    /** After the leader's own fsync, its thread for commits is woken only if it can commit. */
    @Override
    void submitUpdateCommitEvent() {
        long[] matched = getInfo().getFollowerMatchIndices();
        if (matched == null) {
            return;
        }
        boolean mayCommit = getRaftConf().getCurrentPeers().size() == 1;
        for (long index : matched) {
            mayCommit |= index > getRaftLog().getLastCommittedIndex();
        }
        if (mayCommit) {
            super.submitUpdateCommitEvent();
        }
    }
}
