package dev.logkv.server.lane;

import dev.logkv.server.command.Wait;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Postponed;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** How an {@link Attempt} has ended. {@link Dispatcher#conclude} acts on it. */
sealed interface Outcome {
    Outcome REPLIED = new Replied();

    /** The request has written its reply, which may be an error. */
    record Replied() implements Outcome {}

    /** The request waits for a change of its keys, as {@code BLPOP} does. Its turn ends. */
    record Blocked(Wait awaited) implements Outcome {}

    /**
     * The request waits for an operation on another thread, as {@code SAVE} does. Its turn ends.
     */
    record Later(CompletableFuture<Consumer<ReplyBuffer>> reply) implements Outcome {}

    /** The request has done a part of its work, and runs again after the commit. Its turn ends. */
    record Unfinished() implements Outcome {}

    /** The request was undone or has not begun, and runs again; see {@link Waits#postpone}. */
    record Again(Postponed cause) implements Outcome {}
}
