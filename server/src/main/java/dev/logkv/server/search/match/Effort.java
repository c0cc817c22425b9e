package dev.logkv.server.search.match;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Counts the work of a search, in steps of about the time that reading one posting takes. After
 * about a millisecond, the search leaves the event loop, and starts again on a snapshot. There it
 * waits for its turn among the other searches.
 */
public final class Effort {
    /** The steps that reading an entry by its key counts. */
    public static final int GET = 8;

    /** The steps that opening a scan counts. */
    static final int SEEK = 32;

    private static final int STEPS_PER_CHECK = 8192;
    private static final int BYTES_PER_STEP = 256;

    private final ReplyBuffer reply;
    private final long timeoutNanos;
    private final long startNanos = System.nanoTime();
    private long stepsLeft;

    /** Starts counting. A timeout of 0 means none. */
    public Effort(ReplyBuffer reply, long timeoutMillis) {
        this.reply = reply;
        timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        stepsLeft = reply.isDeferred() ? 0 : STEPS_PER_CHECK;
    }

    /** Returns the steps that reading a number of bytes counts. */
    public static long ofBytes(long bytes) {
        return bytes / BYTES_PER_STEP;
    }

    /** Returns how long a deferred read has queued and run, or 0 for any other. */
    public long deferredMillis() {
        return reply.isDeferred() ? (System.nanoTime() - startNanos) / 1_000_000 : 0;
    }

    /**
     * Returns whether the search has left the event loop. The writes that it sees are then
     * committed.
     */
    boolean isDeferred() {
        return reply.isDeferred();
    }

    /** Counts work that is done or about to be done. */
    public void spend(long steps) {
        stepsLeft -= steps;
        while (stepsLeft < 0) {
            if (reply.noteLongWork()) {
                stepsLeft = STEPS_PER_CHECK;
            }
            if (timeoutNanos > 0 && System.nanoTime() - startNanos > timeoutNanos) {
                throw new CommandException("ERR Timeout limit was reached");
            }
        }
    }
}
