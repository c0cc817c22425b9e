package dev.logkv.server.connection;

/**
 * What a {@link Client} is doing. Only an idle client is woken, so it is never in two queues.
 *
 * <pre>
 * Idle --wake--> Queued --turn--> Running --+--> Idle
 *                                           +--> Leaving --replies sent--> Idle
 * Idle, Running --> Waiting --> Idle        any state --> Ended
 * </pre>
 */
public sealed interface ClientState {

    /** The states without any data. */
    enum Plain implements ClientState {
        /** It has no complete request, or must read its replies first. */
        IDLE,
        /** It has its turn in a round. */
        RUNNING,
        /** Its next request must wait until the lane has sent the earlier replies. */
        LEAVING,
        /** It runs no more requests. It may still have output to send. */
        ENDED
    }

    /**
     * It is in the queue of a lane.
     *
     * @param sinceNanos a {@link System#nanoTime}, or 0 if latencies are not measured
     */
    record Queued(long sinceNanos) implements ClientState {}

    /**
     * Its current request waits, so it cannot run another.
     *
     * @param bytes the heap memory that the wait retains, apart from a pending request
     * @param release makes the class that began the wait forget the client
     */
    record Waiting(Reason reason, long bytes, Runnable release) implements ClientState {}

    /** What a client can wait for. */
    enum Reason {
        /** A change of the keys of a blocking command. */
        KEYS,
        /** The end of {@code CLIENT PAUSE}. */
        PAUSE,
        /** The election of its shard's leader. */
        LEADER,
        /** The result of an operation on another thread. */
        RESULT,
        /** The data that its request has missed in the cache. It is <i>parked</i>. */
        DISK,
        /** The end of a write stall. */
        STALL,
        /** Room for its reply, in the {@link OutputQueue}. */
        OUTPUT,
        /** The writes that a follower must apply before it runs a read. */
        CATCH_UP,
        /** The other parts of a {@link Fanout}. */
        FANOUT;

        /**
         * Returns whether the wait is visible to clients, and may last indefinitely. Any other is
         * only the server being slow.
         */
        public boolean blocks() {
            return this == KEYS || this == PAUSE || this == LEADER || this == RESULT;
        }
    }
}
