package dev.logkv.server.spi;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The server's only write path. Calls never overlap. They come from the event loop, except that a
 * shard thread may call {@link #bytesMax}, {@link #hasRoomFor} and {@link #commitPart}.
 */
public interface Committer {

    /** Returns the limit for {@link Effects#bytes}. */
    long bytesMax();

    /** Returns whether the disk has room for a commit of this size that adds data. */
    boolean hasRoomFor(long bytes);

    /** Returns whether a commit may wait for an fsync. */
    default boolean syncs() {
        return true;
    }

    /** Returns for how long writes should be withheld because a commit would wait; usually 0. */
    default long writeDelayMillis() {
        return 0;
    }

    /**
     * Applies the writes of a round (a batch of commands) atomically, after creating any missing
     * buckets. This is called for every round, also for one without changes, and never while a
     * commit is in progress.
     *
     * @return completes, on any thread, when the effects are visible in the store and may be
     *     acknowledged
     */
    CompletableFuture<@Nullable Void> commit(Effects effects);

    /**
     * Commits effects in the middle of a round, and blocks until that commit completes. The effects
     * may exceed {@link #bytesMax} by one large value. After a failure, the round is not committed.
     */
    default void commitPart(Effects effects) {
        commit(effects).join();
    }
}
