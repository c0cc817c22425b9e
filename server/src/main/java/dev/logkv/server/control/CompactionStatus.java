package dev.logkv.server.control;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The progress or the result of a server's last manual compaction.
 *
 * @param id counts the compactions since the server's start, from 1
 * @param storesTotal 1, or the number of a node's replicas
 * @param totalBytes an estimate, until the compaction is done
 * @param error the first failure, which starts with a code like an error reply
 */
public record CompactionStatus(
        long id,
        State state,
        String scope,
        int storesDone,
        int storesTotal,
        long doneBytes,
        long totalBytes,
        long elapsedMillis,
        @Nullable String error) {

    static final CompactionStatus NONE =
            new CompactionStatus(0, State.NONE, "", 0, 0, 0, 0, 0, null);

    /** The states. Their labels appear in replies: never rename. */
    public enum State {
        /** No compaction has been started. */
        NONE,
        RUNNING,
        /** The job is waiting for its remaining replicas, which are being restarted or copied. */
        WAITING,
        DONE,
        FAILED,
        CANCELLED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean isActive() {
            return this == RUNNING || this == WAITING;
        }
    }
}
