package dev.logkv.server.node;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code CLIENT PAUSE}: holds back all requests, or those that write or publish. During a pause the
 * server changes no data by itself either: lanes hide expired keys instead of deleting them, and
 * serve no blocked clients.
 */
public final class Pause {
    private final ScheduledExecutorService loop;
    private final List<Runnable> endListeners = new ArrayList<>();

    /** The clients with a held request, oldest first. */
    private final Set<Client> held = new LinkedHashSet<>();

    /** Ends the pause; null if there is none. */
    private @Nullable ScheduledFuture<?> timer;

    private boolean holdsAll;

    Pause(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** Runs an action at the end of every pause. */
    public void onEnd(Runnable action) {
        endListeners.add(action);
    }

    /** Starts a pause. If there is one already, the later end and the stricter mode apply. */
    public void start(long millis, boolean all) {
        holdsAll |= all;
        if (timer == null || timer.getDelay(TimeUnit.MILLISECONDS) < millis) {
            cancelTimer();
            timer = loop.schedule(this::end, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Ends the pause, if there is one. */
    public void end() {
        cancelTimer();
        holdsAll = false;
        for (Client client : List.copyOf(held)) {
            client.endWait();
            client.wake();
        }
        endListeners.forEach(Runnable::run);
    }

    public boolean isActive() {
        return timer != null;
    }

    /** Holds a request back if it must wait for the end of the pause. Returns whether it must. */
    public boolean hold(Client client, Run request) {
        if (!isActive() || !(holdsAll || writes(client, request.command()))) {
            return false;
        }
        held.add(client);
        client.input().hold(new Pending(request, null));
        client.beginWait(new Waiting(Reason.PAUSE, 0, () -> held.remove(client)));
        return true;
    }

    private static boolean writes(Client client, Command command) {
        Transaction transaction = client.session().transaction();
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
