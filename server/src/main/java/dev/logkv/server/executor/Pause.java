package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code CLIENT PAUSE}: holds back all requests, or those that write or publish. During a pause the
 * server changes no data by itself either: expired keys are hidden instead of being deleted, and
 * blocked clients are not served.
 */
public final class Pause {
    private final Executor executor;

    /** The clients with a held request, oldest first. */
    private final Set<Client> held = new LinkedHashSet<>();

    /** Ends the pause; null if there is none. */
    private @Nullable ScheduledFuture<?> timer;

    private boolean holdsAll;

    Pause(Executor executor) {
        this.executor = executor;
    }

    /** Starts a pause. If there is one already, the later end and the stricter mode apply. */
    public void start(long millis, boolean all) {
        holdsAll |= all;
        if (timer == null || timer.getDelay(TimeUnit.MILLISECONDS) < millis) {
            cancelTimer();
            timer = executor.schedule(this::end, millis);
        }
        executor.lanes().forEach(Lane::updateExpiry);
    }

    /** Ends the pause, if there is one. */
    public void end() {
        cancelTimer();
        holdsAll = false;
        executor.lanes().forEach(Lane::updateExpiry);
        for (Client client : List.copyOf(held)) {
            release(client);
            executor.lanes().wake(client);
        }
        executor.lanes().forEach(Lane::scheduleRound); // for blocked clients whose keys are ready
    }

    boolean isActive() {
        return timer != null;
    }

    /** Holds a request back if it must wait for the end of the pause. Returns whether it must. */
    boolean hold(Client client, Command command, byte[][] request) {
        if (!isActive() || !(holdsAll || writes(client, command))) {
            return false;
        }
        held.add(client);
        client.heldRequest = request;
        client.beginWait(request, 0);
        return true;
    }

    /** Ends a client's wait, if the pause caused it. */
    void release(Client client) {
        if (held.remove(client)) {
            client.endWait();
        }
    }

    private static boolean writes(Client client, Command command) {
        Transaction transaction = client.transaction();
        return (transaction != null && command.has(Flag.RUNS_TRANSACTION))
                ? transaction.queue().stream().anyMatch(queued -> writes(queued.command()))
                : writes(command);
    }

    private static boolean writes(Command command) {
        return command.mayWrite() || command.has(Flag.PUBLISHES);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
