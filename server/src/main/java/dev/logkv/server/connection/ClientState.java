package dev.logkv.server.connection;

import dev.logkv.server.measure.Delay;
import org.jspecify.annotations.Nullable;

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
        /** The client has no complete request, or must read its replies first. */
        IDLE,
        /** The client is queued in a lane, the serial executor of a store. */
        QUEUED,
        /** The client's requests are being executed. */
        RUNNING,
        /** The client's next request must wait until its lane has sent the earlier replies. */
        LEAVING,
        /** The client runs no more requests, but may still have output to send. */
        ENDED
    }

    /**
     * The client's current request is waiting, so its later requests cannot run.
     *
     * @param bytes the heap memory that the wait retains, apart from a pending request
     * @param release unregisters the client from whatever it waits for; runs when the wait ends
     */
    record Waiting(Reason reason, long bytes, Runnable release) implements ClientState {}

    /**
     * What a client can wait for. If the wait interrupts a <i>turn</i>, the client's run of
     * requests, it either {@linkplain #keepsTurn keeps the turn} or ends it.
     */
    enum Reason {
        /**
         * A write to a key on which a command such as {@code BLPOP} is blocked. This wait ends the
         * turn, as in Redis.
         */
        KEYS,
        /** The end of {@code CLIENT PAUSE}. This wait ends the turn, as in Redis. */
        PAUSE,
        /** The election of its shard's leader. This wait ends the turn. */
        LEADER,
        /**
         * The result of an operation on another thread, such as {@code SAVE}. This wait ends the
         * turn.
         */
        RESULT,
        /** A disk read. Such a client is called <i>parked</i>. This wait keeps the turn. */
        DISK,
        /** The build of a large sorted set's rank tree. This wait keeps the turn. */
        RANK_TREE,
        /** The end of a write stall. This wait keeps the turn. */
        STALL,
        /** The end of a large command that the read had overtaken. Such a read has no turn. */
        LARGE_COMMAND,
        /** Room for its reply, in the {@link OutputQueue}. This wait ends the turn. */
        REPLY_MEMORY,
        /** The writes that a follower must apply before it runs a read. Such a read has no turn. */
        CATCH_UP,
        /** The other parts of a {@link Fanout}. This wait ends the turn. */
        FANOUT;

        /**
         * Returns whether the client counts as blocked, in which case the wait may last
         * indefinitely. The other waits are internal delays, which clients see only as latency.
         */
        public boolean blocks() {
            return this == KEYS || this == PAUSE || this == LEADER || this == RESULT;
        }

        /**
         * Returns whether the lane's other clients wait too, if the client's turn has begun. Only
         * waits for the server's own work do; no wait for a client does.
         */
        public boolean keepsTurn() {
            return this == DISK || this == RANK_TREE || this == STALL;
        }

        /**
         * Returns whether the request is dropped if its client closes its side of the connection.
         * These waits can outlast a client's timeout, after which the request could pop an element
         * that no client receives. The other waits are for the server's own work, during which a
         * client such as {@code nc} closes its side and still reads the replies.
         */
        public boolean endsWithInput() {
            return this == KEYS || this == PAUSE || this == LEADER || this == REPLY_MEMORY;
        }

        /**
         * Returns how the wait is reported, or null if the client has asked for it. The parts of a
         * fanout report their own waits.
         */
        public @Nullable Delay delay() {
            return switch (this) {
                case KEYS, RESULT, FANOUT -> null;
                case PAUSE -> Delay.PAUSE;
                case LEADER, CATCH_UP -> Delay.LEADER;
                case DISK -> Delay.DISK;
                case RANK_TREE -> Delay.RANK_TREE;
                case STALL -> Delay.STALL;
                case LARGE_COMMAND -> Delay.COMMAND;
                case REPLY_MEMORY -> Delay.MEMORY;
            };
        }
    }
}
