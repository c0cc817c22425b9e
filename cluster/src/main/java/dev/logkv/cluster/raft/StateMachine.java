package dev.logkv.cluster.raft;

/**
 * What a {@link RaftGroup} replicates. Entries are applied by one thread of the group. The other
 * methods are called on any thread and must not block. Calls begin while the group is starting.
 */
public interface StateMachine {
    /** Returns the last applied entry. A starting group continues after it. */
    LogPosition applied();

    /** Returns the last applied entry that survives a power loss. This is Raft's snapshot. */
    LogPosition synced();

    /** Called just before the leader appends a proposal to its log. From then on, it may commit. */
    void appending(long call);

    /**
     * Applies the next committed entry. After an exception, {@link #failed} is called, and no
     * further entry is applied.
     *
     * @return false if the entry was skipped
     */
    boolean apply(LogEntry entry);

    /**
     * Called after an entry has been applied, and the group's applied index has advanced.
     *
     * @param call the call id given to {@link RaftGroup#propose} if this node has proposed the
     *     entry since its start, otherwise {@link RaftGroup#NO_CALL}
     * @param isAccepted the result of {@link #apply}
     */
    void afterApply(LogEntry entry, long call, boolean isAccepted);

    /** Called when the leader has changed, or this replica has become ready to lead. */
    void roleChanged();

    /** Called when the log cannot be written or applied. The node must stop. */
    void failed(String problem, Throwable cause);
}
