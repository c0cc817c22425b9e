package dev.logkv.engine.backup.continuous;

/**
 * A step of a {@link BackupFollower}, and the pure function that picks the next one. A <i>base
 * backup</i> has the store's current tables, which the log then extends. A step uploads one chunk,
 * or the metadata. Only one that repairs a log segment uploads more.
 */
public enum Step {
    /** Starts a log copy, up to the current end of the log. With a gap, it only heartbeats. */
    BEGIN_COPY,
    /** Continues the log copy, which commits as it goes. */
    COPY,
    /** Captures the store's state, unless an unchanged store needs no base. */
    BEGIN_BASE,
    UPLOAD,
    COMMIT_BASE,
    /** Removes the expired backups from the catalog. */
    PRUNE,
    /** Continues the deletion of unreferenced objects, and finally audits the rest. */
    DELETE,
    /** Makes room in a full repository with a whole prune, and then resumes the log. */
    RECLAIM,
    /** Ends the cycle with its failure. */
    FAIL,
    /** Ends the cycle. */
    DONE;

    /** The state of the log copy. */
    enum Log {
        /** The latest backup can be extended, and no log copy is running. */
        TAILED,
        COPYING,
        /** No backup can be extended, so only a base can save new writes. */
        GAP
    }

    /** How far the cycle's base and the prune after it have come. */
    enum Work {
        NONE,
        UPLOADING,
        UPLOADED,
        COMMITTED,
        DELETING,
        FINISHED
    }

    /** The progress of a request to stop. */
    public enum Stop {
        NONE,
        /** Writes from before the request may be missing in the repository. */
        PENDING,
        /** All these writes are committed. */
        COVERED,
        /** The caller has given up waiting. */
        EXPIRED
    }

    /** How the last step has failed. After a failure, no base, prune or log copy is in progress. */
    enum Failure {
        NONE,
        /** The repository had no room, and this cycle has not yet tried to make some. */
        FULL,
        FINAL
    }

    /**
     * What the choice depends on.
     *
     * @param isCopyDue whether a cycle has begun, or an interval has passed since the last log copy
     * @param isBaseDue whether the schedule or a long log calls for a base
     * @param isBaseOwed whether a stop must wait for the base and its prune. Otherwise a program
     *     that only runs briefly would never get them
     * @param isAuditDue whether objects may have been lost since the last prune
     */
    record Facts(
            Log log,
            Work work,
            Stop stop,
            Failure failure,
            boolean isCopyDue,
            boolean isBaseDue,
            boolean isBaseOwed,
            boolean isAuditDue) {}

    /**
     * Picks the next step. The newest writes come first. A base still finishes whenever the link is
     * faster than the writer, because it gets a whole interval between two log copies.
     */
    static Step next(Facts facts) {
        boolean isPending = facts.stop == Stop.PENDING;
        if (facts.failure != Failure.NONE) {
            return facts.failure == Failure.FULL && facts.stop != Stop.EXPIRED ? RECLAIM : FAIL;
        } else if (facts.stop == Stop.EXPIRED
                || (facts.stop == Stop.COVERED && !facts.isBaseOwed)) {
            return DONE;
        } else if (facts.log == Log.COPYING) {
            return COPY;
        } else if (isPending && facts.log == Log.TAILED) {
            return BEGIN_COPY;
        } else if (facts.isCopyDue && facts.stop == Stop.NONE && facts.work != Work.FINISHED) {
            return BEGIN_COPY;
        }
        // A stop that is still pending here has a gap, and cannot wait for a prune.
        return switch (facts.work) {
            case UPLOADING -> UPLOAD;
            case UPLOADED -> COMMIT_BASE;
            case COMMITTED -> isPending ? BEGIN_BASE : PRUNE;
            case DELETING -> isPending ? BEGIN_BASE : DELETE;
            case FINISHED -> isPending ? BEGIN_BASE : DONE;
            case NONE -> {
                if (facts.log == Log.GAP || facts.isBaseDue || facts.stop != Stop.NONE) {
                    yield BEGIN_BASE;
                }
                yield facts.isAuditDue ? PRUNE : DONE;
            }
        };
    }
}
