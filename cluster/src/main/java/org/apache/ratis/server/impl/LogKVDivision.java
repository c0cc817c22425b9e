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
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.Preconditions;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;

/**
 * A member of a Raft group whose timeouts can change while it runs, whose appends cannot collide,
 * and whose writes need fewer thread switches. Internal to LogKV.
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

    /** Acquired before the group's monitor, which an append must not hold during a step-down. */
    private final Object appending = new Object();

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
     * Passes one request's entries to the log at a time. A leader's abandoned stream can still
     * deliver requests beside its new one, and Ratis's log throws if two threads append. The lock
     * is released without waiting for the fsync.
     */
    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
            AppendEntriesRequestProto request) throws IOException {
        try {
            if (request.getEntriesCount() == 0) {
                return super.appendEntriesAsync(request);
            }
            synchronized (appending) {
                long configured = getRaftConf().getLogEntryIndex();
                try {
                    return super.appendEntriesAsync(request);
                } finally {
                    if (getRaftConf().getLogEntryIndex() < configured) {
                        restoreConfigurations(
                                request.getEntriesList().getLast().getIndex() + 1, configured);
                    }
                }
            }
        } catch (IOException | RuntimeException | Error failure) {
            renewElectionTimer();
            throw failure;
        }
    }

    /** After a late duplicate, Ratis forgets later configurations although the log keeps them. */
    private synchronized void restoreConfigurations(long first, long last) throws IOException {
        for (long index = first; index <= last; index++) {
            LogEntryProto entry = getRaftLog().get(index); // null if the log was truncated
            if (entry != null && entry.hasConfigurationEntry()) {
                getState().setRaftConf(LogProtoUtils.toRaftConfiguration(entry));
            }
        }
    }

    /** Ratis counts an append that has thrown as running for ever, which stops the timer. */
    private synchronized void renewElectionTimer() {
        if (isRunning()
                && getRole()
                        .getFollowerState()
                        .filter(timer -> timer.getOutstandingOp() > 0)
                        .isPresent()) {
            var _ = getRole().shutdownFollowerState();
            getRole().startFollowerState(this, "a failed append");
            if (!isRunning()) { // close does not take the monitor
                var _ = getRole().shutdownFollowerState();
            }
        }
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
