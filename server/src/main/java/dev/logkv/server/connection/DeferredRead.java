package dev.logkv.server.connection;

import dev.logkv.server.resp.ReplyBuffer;
import java.util.function.LongConsumer;

/** A command whose reply is produced later, on another thread, from the data of its round. */
public interface DeferredRead {
    /**
     * Runs the handler. Each call writes the same bytes.
     *
     * @param memory gets the size of the working memory before that grows much, and may throw
     */
    void writeTo(ReplyBuffer reply, LongConsumer memory);

    /** Returns the heap memory that it retains. */
    long bytes();

    /** Returns whether its snapshot retains old data in a nearly full store. Thread-safe. */
    boolean blocksWrites();

    /** Releases its data. */
    void close();
}
