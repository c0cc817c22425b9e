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

    /** Learns that the leader is about to append a proposal, which may commit from now on. */
    void appending(long call);

    /**
     * Applies the next committed entry. After an exception, {@link #failed} is called, and no
     * further entry is applied.
     *
     * @return false if the entry was skipped
     */
    boolean apply(LogEntry entry);

    /**
     * Learns that an entry has been applied, and that the group counts it as such.
     *
     * @param call as given to {@link RaftGroup#propose} if this run of this node has proposed the
     *     entry, or else {@link RaftGroup#NO_CALL}
     * @param isAccepted the result of {@link #apply}
     */
    void afterApply(LogEntry entry, long call, boolean isAccepted);

    /** Learns that the leader has changed, or that this replica has become ready to lead. */
    void roleChanged();

    /** Learns that the log cannot be written or applied. The node must stop. */
    void failed(String problem, Throwable cause);
}
