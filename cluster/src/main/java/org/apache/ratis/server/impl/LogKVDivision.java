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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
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
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.Preconditions;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member of a Raft group, with patches to Ratis 3.3. Only a class in Ratis's package can override
 * these methods. Internal to LogKV.
 *
 * <p>Each patch names the defect that it works around, and the change in Ratis that would make it
 * unnecessary. {@link #add} exists only to install this class, and can go with the last patch.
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

    private static final long CLOSE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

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
                        group.close();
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

    /**
     * Sets the range of the election timeout. Ratis keeps it in final fields, but always reads them
     * through {@link #properties}. This patch can go when Ratis can change the range at run time.
     */
    public void setTimeouts(TimeDuration min, TimeDuration max) {
        timeouts = new Timeouts(min, max, timeouts.rpcSleepTime(), timeouts.rpcSlownessTimeout());
    }

    /** Returns the sender of the log to a follower, if this member leads. */
    public Optional<LogAppender> appender(RaftPeerId follower) {
        return getRole().getLeaderState().flatMap(leader -> leader.getLogAppender(follower));
    }

    /**
     * Passes one request's entries to the log at a time, without waiting for the fsync. A leader's
     * abandoned stream can still deliver requests beside its new one, and Ratis's log throws if two
     * threads append. The lock can go when Ratis serializes the appends of different streams.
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

    /**
     * Applies the configuration entries in a range of the log again. After a late duplicate of an
     * append, Ratis forgets the later configurations although the log keeps them. This patch can go
     * when Ratis drops configurations only together with their entries.
     */
    private synchronized void restoreConfigurations(long first, long last) throws IOException {
        for (long index = first; index <= last; index++) {
            LogEntryProto entry = getRaftLog().get(index); // null if the log was truncated
            if (entry != null && entry.hasConfigurationEntry()) {
                getState().setRaftConf(LogProtoUtils.toRaftConfiguration(entry));
            }
        }
    }

    /**
     * Replaces the election timer if it counts an append as running. Ratis never ends that count
     * for an append that has thrown, so the follower would never stand for election. This patch can
     * go when Ratis ends the count on every path.
     */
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
     * Closes the member. Every close passes through here, also those that Ratis begins itself.
     *
     * <p>Ratis begins some while it holds the group's monitor or the log's write lock, as when this
     * member is removed. The close then waits for threads that may need the same lock, so it is
     * moved to a new thread. That can go when Ratis releases its locks before it closes a group.
     */
    @Override
    public void close() {
        MemoizedSupplier<RaftLogBase> log = read(getState(), "log");
        if (Thread.holdsLock(this) || (log.isInitialized() && log.get().hasWriteLock())) {
            Thread.startVirtualThread(this::close);
            return;
        }
        try {
            if (log.isInitialized()) {
                stopCacheEviction(log.get());
                Thread.startVirtualThread(() -> wakeStoppedWriter(log.get()));
            }
        } finally {
            super.close();
        }
    }

    /**
     * Tells the log's cache eviction thread to end, and keeps Ratis from waiting for it. {@code
     * SegmentedRaftLog.close} joins that thread while it holds the log's write lock, which is a
     * deadlock if the thread is waiting for the lock. This patch can go when Ratis joins the thread
     * outside the lock.
     */
    private static void stopCacheEviction(RaftLogBase log) {
        AtomicReference<@Nullable Thread> thread = read(read(log, "cacheEviction"), "daemon");
        Optional.ofNullable(thread.getAndSet(null)).ifPresent(Thread::interrupt);
    }

    /**
     * Wakes the thread that writes the log, once the close has told it to stop. Ratis waits for
     * that thread's next poll, which takes up to a second. A busy thread is left alone, because an
     * interrupt would close its file. This patch can go when {@code SegmentedRaftLogWorker.close}
     * wakes the thread.
     */
    private void wakeStoppedWriter(RaftLogBase log) {
        Object writer = read(log, "fileLogWorker");
        while (LogKVDivision.<Boolean>read(writer, "running")) {
            if (getInfo().getLifeCycleState() == LifeCycle.State.CLOSED) {
                return; // the log has failed to close
            }
            LockSupport.parkNanos(CLOSE_POLL_NANOS);
        }
        Object tasks = read(writer, "queue");
        ReentrantLock lock = read(tasks, "lock");
        lock.lock();
        try {
            if (lock.hasWaiters(read(tasks, "notEmpty"))) {
                LogKVDivision.<ExecutorService>read(writer, "workerThreadExecutor").shutdownNow();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Lets a follower reply to an append on the thread that has completed it, which saves a thread
     * switch. A leader uses this executor only for a request that blocks. This optimization can go
     * when Ratis replies without an executor.
     */
    @Override
    ExecutorService getServerExecutor() {
        return getInfo().isLeader() ? super.getServerExecutor() : CALLER;
    }

    /**
     * Wakes the leader's commit thread after the leader's own fsync, but only if an entry can
     * commit. This optimization can go when Ratis makes the same check.
     */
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
