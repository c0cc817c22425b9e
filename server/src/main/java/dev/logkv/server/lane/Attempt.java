package dev.logkv.server.lane;

import dev.logkv.CacheMiss;
import dev.logkv.server.command.Wait;
import org.jspecify.annotations.Nullable;

/**
 * The result of running a request's handler once. Its reply is not queued yet, and its key events
 * are not handled yet; see {@link Dispatcher#conclude}.
 *
 * @param from the reply's start offset in the reply buffer
 * @param error the error reply if the request failed and was undone; otherwise null
 * @param miss the cache miss whose data must be loaded before a retry, or null
 * @param isPostponed whether the request was undone, and must run again later
 * @param awaited what a blocking command waits for, or null if it does not block
 * @param usedPending whether the request wrote, or may have read an uncommitted write
 */
record Attempt(
        Execution execution,
        int from,
        int to,
        @Nullable String error,
        @Nullable CacheMiss miss,
        boolean isPostponed,
        @Nullable Wait awaited,
        boolean usedPending,
        long nanos) {}
