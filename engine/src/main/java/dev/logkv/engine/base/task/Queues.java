package dev.logkv.engine.base.task;

import java.util.Deque;
import java.util.LinkedList;

/** Creates queues that survive an {@link OutOfMemoryError}. */
public final class Queues {

    private Queues() {}

    /**
     * Returns a queue that a failed insert leaves unchanged. An {@code ArrayDeque} would not do: it
     * appears empty after it has run out of memory while growing. Not thread-safe.
     */
    @SuppressWarnings("JdkObsolete") // see above
    public static <T> Deque<T> failureAtomic() {
        return new LinkedList<>();
    }
}
