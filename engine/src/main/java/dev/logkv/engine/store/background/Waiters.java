package dev.logkv.engine.store.background;

import dev.logkv.engine.store.write.Answer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The callers that wait for a background task to reach a segment number. Answering them does not
 * allocate. Thread-safe.
 */
final class Waiters {

    private record Waiter(long number, Answer<Boolean> answer) {}

    // Guarded by this.
    private final List<Waiter> waiters = new ArrayList<>();
    private @Nullable Throwable abandoned;

    /** Returns an answer that completes when the number is reached, or fails. */
    synchronized Answer<Boolean> add(long number) {
        Answer<Boolean> answer = new Answer<>();
        if (abandoned == null) {
            waiters.add(new Waiter(number, answer));
        } else {
            answer.fail(abandoned);
        }
        return answer;
    }

    /** Answers the callers that wait for this number or a lower one. */
    synchronized void reached(long number) {
        for (int i = waiters.size() - 1; i >= 0; i--) {
            Waiter waiter = waiters.get(i);
            if (waiter.number() <= number) {
                waiter.answer().complete(true);
                waiters.remove(i);
            }
        }
    }

    /** Fails all current waiters; later ones are not affected. */
    synchronized void fail(Throwable reason) {
        while (!waiters.isEmpty()) {
            waiters.removeLast().answer().fail(reason);
        }
    }

    /** Fails all current and future waiters. */
    synchronized void abandon(Throwable reason) {
        abandoned = reason;
        fail(reason);
    }
}
