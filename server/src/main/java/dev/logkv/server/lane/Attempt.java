package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of running a request's handler once. Its reply is not queued yet, and its key events
 * are not handled yet; see {@link Dispatcher#conclude}.
 *
 * @param from the reply's start offset in the reply buffer
 * @param error the error reply if the request failed and was undone; otherwise null
 * @param usedPending whether the request wrote, or may have read an uncommitted write
 */
record Attempt(
        Call call,
        Outcome outcome,
        int from,
        int to,
        @Nullable String error,
        boolean usedPending,
        long nanos) {

    Execution execution() {
        return Execution.of(call);
    }

    boolean runsAgain() {
        return outcome instanceof Outcome.Again;
    }

    boolean wrote() {
        return error == null && execution().hasWritten();
    }

    List<KeyEvent> events() {
        boolean hasEvents = !runsAgain() && execution().trace().hasEvents();
        return hasEvents ? execution().trace().events() : List.of();
    }
}
