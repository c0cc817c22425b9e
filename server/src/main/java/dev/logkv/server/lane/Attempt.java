package dev.logkv.server.lane;

import dev.logkv.CacheMiss;
import dev.logkv.server.command.Wait;
import org.jspecify.annotations.Nullable;

/**
 * What came of running a request's handler. Only its lane's keyspace and reply buffer know of it
 * yet.
 *
 * @param from the start of its reply in that buffer
 * @param error its reply, if it has failed and was undone
 * @param miss set if it was undone, and must park
 * @param isPostponed whether it was undone, and must run later
 * @param awaited set if it blocks
 * @param usedPending whether it has made a pending write, or may have read one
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
        long hits,
        long misses,
        long nanos) {}
