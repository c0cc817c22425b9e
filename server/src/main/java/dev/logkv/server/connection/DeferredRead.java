package dev.logkv.server.connection;

import dev.logkv.server.resp.ReplyBuffer;
import java.util.function.LongConsumer;

/** A read command whose reply is produced later, on another thread, from a snapshot. */
public interface DeferredRead {
    /**
     * Runs the handler. Each call writes the same bytes.
     *
     * @param memory a callback that is told the handler's working memory in bytes before any large
     *     increase. It may throw to abort the read
     */
    void writeTo(ReplyBuffer reply, LongConsumer memory);

    /** Adds the time that writing the reply has taken to the command's statistics. Thread-safe. */
    void count(long nanos);

    /** Returns the heap memory that this read retains. */
    long bytes();

    /** Returns whether its snapshot retains old data in a nearly full store. Thread-safe. */
    boolean blocksWrites();

    /** Releases the snapshot. */
    void close();
}
