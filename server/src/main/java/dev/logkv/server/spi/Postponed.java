package dev.logkv.server.spi;

import dev.logkv.engine.serving.CacheMiss;
import org.jspecify.annotations.Nullable;

/**
 * Thrown to undo a request and run it again later, for a stated {@link Reason}. Like a {@link
 * CacheMiss}, this exception must propagate through handlers and scripts.
 */
public final class Postponed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why a request cannot finish in its current attempt. */
    public enum Reason {
        /**
         * Its data is on disk. The exception's cause is the {@link CacheMiss}, if a read failed.
         */
        DISK,
        /** It needs the rank tree of a large sorted set. The exception's cause has the build. */
        RANK_TREE,
        /** It needs a rank tree that cannot be built until a large command has ended. */
        LARGE_COMMAND,
        /**
         * It stores the cluster's first JSON document or index, for which the format must be
         * raised.
         */
        FORMAT,

        /**
         * Its search index is being built. The cause is the error for a request that cannot wait.
         */
        INDEX,
        /** Its reply exceeds the free output memory. */
        REPLY_MEMORY,
        /**
         * The request is in a pipeline over several shards, and its reply is too large to buffer
         * until the other shards have sent the client's earlier replies.
         */
        FANOUT,
        /**
         * The request's writes exceed the limit for one commit, which is lower on a shard thread
         * than on the event loop.
         */
        SPILL,
        /**
         * The request needs several commits, so it must run on a shard thread. The event loop must
         * not wait for them.
         */
        THREAD,
        /**
         * The request must run on the event loop, because it needs the node's shared state, or more
         * memory than a shard thread has.
         */
        LOOP,
        /** Its reply is large, and the earlier replies of its pipeline have passed their bound. */
        LATE_REPLY
    }

    private final Reason reason;
    private final int amount;

    /** Creates an exception with {@link Reason#LOOP}. */
    public Postponed() {
        this(Reason.LOOP);
    }

    public Postponed(Reason reason) {
        this(reason, null);
    }

    public Postponed(Reason reason, @Nullable RuntimeException cause) {
        this(reason, cause, 0);
    }

    private Postponed(Reason reason, @Nullable RuntimeException cause, int amount) {
        super(null, cause, false, false);
        this.reason = reason;
        this.amount = amount;
    }

    /** Returns an exception with {@link Reason#FORMAT}. */
    public static Postponed forFormat(int format) {
        return new Postponed(Reason.FORMAT, null, format);
    }

    /** Returns an exception with {@link Reason#INDEX}. */
    public static Postponed forIndex(int millisMax, RuntimeException error) {
        return new Postponed(Reason.INDEX, error, millisMax);
    }

    /** Returns the format that a request with {@link Reason#FORMAT} needs. */
    public int format() {
        return amount;
    }

    /** Returns how long a request with {@link Reason#INDEX} may wait in all. */
    public int millisMax() {
        return amount;
    }

    /** Returns whether a failure only means that its request will run again. */
    public static boolean isRetried(Throwable failure) {
        return failure instanceof Postponed || failure instanceof CacheMiss;
    }

    public Reason reason() {
        return reason;
    }
}
