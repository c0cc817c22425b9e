package org.apache.ratis.server.impl;

import dev.logkv.cluster.base.DurableFiles;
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
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.Preconditions;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member of a Raft group, which Ratis calls a <i>division</i>, with patches to Ratis 3.3. Only a
 * class in Ratis's package can override these methods. Internal to LogKV.
 *
 * <p>Each patch states the defect or limitation of Ratis that it works around, the behavior that a
 * Ratis release must have for the patch to be removed, and the test that covers it. To check a new
 * release, remove the patch and run that test. {@link #add} exists only to install this class, and
 * can be removed with the last patch.
 */
@NullMarked
public final class LogKVDivision extends RaftServerImpl {
    private record Timeouts(
            TimeDuration minRpcTimeout,
            TimeDuration maxRpcTimeout,
            TimeDuration rpcSleepTime,
            TimeDuration rpcSlownessTimeout)
            implements DivisionProperties {}

    /** How often the wait for a truncation checks whether it has ended, or the group is closing. */
    private static final long TRUNCATION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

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
     * Starts a group from its files like {@link RaftServer#groupManagement}, but as an instance of
     * this class. As in Ratis, the start runs on the server's group management thread, which is
     * never interrupted, and which the server waits for when it closes.
     *
     * <p>A group that fails to start is closed, which releases its files. A replacement for this
     * method must do the same; see {@code
     * GroupCloseTest.start_fails_releasesTheFilesForTheNextStart}.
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

    /** Reads a private field of a Ratis object by reflection. */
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
     * Sets the range of the election timeout while the group runs.
     *
     * <p>Limitation: Ratis copies the range into final fields when a group starts, so the timeout
     * cannot adapt to a slow disk. It always reads them through {@link #properties}, which this
     * class overrides.
     *
     * <p>Remove when Ratis can change the range of a running group. Test: {@code WatchdogTest},
     * which changes a running group's timeout.
     */
    public void setTimeouts(TimeDuration min, TimeDuration max) {
        timeouts = new Timeouts(min, max, timeouts.rpcSleepTime(), timeouts.rpcSlownessTimeout());
    }

    /**
     * Returns the appender that sends the log to a follower, if this member is the leader.
     *
     * <p>Limitation: the leader's appenders are accessible only inside Ratis's package, but {@code
     * RaftGroup.hurry} needs them to send entries and the commit index without delay.
     *
     * <p>Remove when Ratis's public API exposes the appenders. {@code
     * ReplicationTest.catchUp_rightAfterAWrite_appliesItOnEachFollower} exercises this method, but
     * does not measure the delay.
     */
    public Optional<LogAppender> appender(RaftPeerId follower) {
        return getRole().getLeaderState().flatMap(leader -> leader.getLogAppender(follower));
    }

    /**
     * Checks a request and passes its entries to the log in one step, under the group's monitor.
     * The fsync follows outside the monitor. Also applies the patches {@link #awaitTruncation},
     * {@link #restoreConfigurations} and {@link #renewElectionTimer}.
     *
     * <p>Defect (RATIS-2644): Ratis releases the monitor between the checks and the append. A vote
     * in between does not see the entries, so the follower can confirm an entry and also elect a
     * leader that lacks it. An append from a stream that the leader has abandoned can run in
     * between too, and Ratis's log throws if two threads append at once.
     *
     * <p>Remove the monitor when Ratis excludes both. Tests: {@code
     * FollowerRaceTest.vote_betweenTheChecksOfAnAppendAndItsWrite_isRefused} and {@code
     * FollowerAppendTest.append_fromASecondStream_waitsForTheFirst}.
     */
    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
            AppendEntriesRequestProto request) throws IOException {
        try {
            if (request.getEntriesCount() == 0) {
                return super.appendEntriesAsync(request);
            }
            while (true) {
                synchronized (this) {
                    if (!getInfo().isLeader() && !getInfo().isCandidate()) {
                        return appendAsFollower(request);
                    }
                }
                // Step down on a heartbeat first. That waits for threads that need the monitor.
                AppendEntriesReplyProto reply =
                        appendEntries(
                                request.toBuilder().clearEntries().setLeaderCommit(-1).build());
                if (reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
                    return CompletableFuture.completedFuture(
                            reply.toBuilder().setIsHearbeat(false).build());
                }
            }
        } catch (IOException | RuntimeException | Error failure) {
            renewElectionTimer();
            throw failure;
        }
    }

    /** Appends a request's entries. The caller holds the monitor. */
    private CompletableFuture<AppendEntriesReplyProto> appendAsFollower(
            AppendEntriesRequestProto request) throws IOException {
        assertLifeCycleState(LifeCycle.States.STARTING_OR_RUNNING);
        long configured = getRaftConf().getLogEntryIndex();
        TermIndex last = getRaftLog().getLastEntryTermIndex();
        try {
            CompletableFuture<AppendEntriesReplyProto> reply = super.appendEntriesAsync(request);
            if (last != null
                    && request.getEntries(0).getIndex() <= last.getIndex()
                    && !getRaftLog().contains(last)) {
                awaitTruncation(reply);
            }
            return reply;
        } finally {
            if (getRaftConf().getLogEntryIndex() < configured) {
                restoreConfigurations(
                        request.getEntriesList().getLast().getIndex() + 1, configured);
            }
        }
    }

    /**
     * Waits until an append that has truncated the log is durable. The caller holds the monitor, so
     * no other append, vote or election begins meanwhile. A log is truncated at most once a term.
     *
     * <p>Defect (RATIS-2906): the log's writer keeps the indexes of the removed entries as fsynced
     * until it has caught up. Their replacements can then be confirmed before they are written.
     * Ratis also does not fsync the directory in which it has deleted and renamed segments.
     *
     * <p>Remove when a truncation lowers those indexes at once, and is durable. Test: {@code
     * FollowerRaceTest.append_resentWhileItsTruncationIsQueued_isNotConfirmedBeforeTheFsync}.
     */
    private void awaitTruncation(CompletableFuture<?> append) throws IOException {
        while (!append.isDone()) {
            // A closed log never completes its pending appends.
            assertLifeCycleState(LifeCycle.States.STARTING_OR_RUNNING);
            LockSupport.parkNanos(TRUNCATION_POLL_NANOS);
        }
        DurableFiles.sync(getRaftStorage().getStorageDir().getCurrentDir().toPath());
    }

    /**
     * Reapplies the configuration entries in a range of the log, including both ends.
     *
     * <p>Defect: when a duplicate of an earlier append arrives late, Ratis forgets the
     * configurations that follow it, although their entries stay in the log. The follower then uses
     * an outdated set of voters.
     *
     * <p>Remove when Ratis drops a configuration only if it truncates that configuration's entry.
     * Test: {@code FollowerAppendTest.append_lateDuplicate_keepsALaterConfiguration}.
     */
    private void restoreConfigurations(long first, long last) throws IOException {
        for (long index = first; index <= last; index++) {
            LogEntryProto entry = getRaftLog().get(index); // null if the log was truncated
            if (entry != null && entry.hasConfigurationEntry()) {
                getState().setRaftConf(LogProtoUtils.toRaftConfiguration(entry));
            }
        }
    }

    /**
     * Replaces the follower's election timer if the timer still counts an append as in progress.
     *
     * <p>Defect: the timer does not fire while appends are in progress, and Ratis does not
     * decrement their count when an append throws. The follower would never start an election
     * again.
     *
     * <p>Remove when Ratis decrements the count on every path. Test: {@code
     * FollowerAppendTest.append_throws_theFollowerStillStandsForElection}.
     */
    private synchronized void renewElectionTimer() {
        if (isRunning()
                && getRole()
                        .getFollowerState()
                        .filter(timer -> timer.getOutstandingOp() > 0)
                        .isPresent()) {
            var _ = getRole().shutdownFollowerState();
            getRole().startFollowerState(this, "a failed append");
            // Stop the new timer after a concurrent close, which does not take the monitor.
            if (!isRunning()) {
                var _ = getRole().shutdownFollowerState();
            }
        }
    }

    /**
     * Closes this member, asynchronously on a new thread if the caller holds the group's monitor or
     * the log's write lock. Ratis also calls this method when it closes a group itself.
     *
     * <p>Defect: Ratis sometimes closes a group while it holds one of those locks, for example when
     * this member is removed. The close then waits for threads that may need the same lock, and
     * deadlocks.
     *
     * <p>Remove the thread switch when Ratis releases its locks before it closes a group. Test:
     * {@code GroupCloseTest.close_underTheMonitorForWhichARequestWaits_ends}. That test takes the
     * monitor itself to imitate Ratis, so it cannot detect such a fix: check Ratis's callers of
     * this method.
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
            }
        } finally {
            super.close();
        }
    }

    /**
     * Interrupts the log's cache eviction thread, and clears Ratis's reference to it so that Ratis
     * does not join it.
     *
     * <p>Defect (RATIS-2719): {@code SegmentedRaftLog.close} joins that thread while it holds the
     * log's write lock, and deadlocks if the thread is waiting for the lock.
     *
     * <p>Remove when Ratis joins the thread outside the lock. Test: {@code
     * GroupCloseTest.close_whileCacheEvictionWaitsForTheLog_ends}.
     */
    private static void stopCacheEviction(RaftLogBase log) {
        AtomicReference<@Nullable Thread> thread = read(read(log, "cacheEviction"), "daemon");
        Optional.ofNullable(thread.getAndSet(null)).ifPresent(Thread::interrupt);
    }
}
