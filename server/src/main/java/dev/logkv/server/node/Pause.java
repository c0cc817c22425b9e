package dev.logkv.server.node;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code CLIENT PAUSE}, which holds back either all requests, or only requests that
 * write or publish. During a pause the server changes no data by itself either: it hides expired
 * keys instead of deleting them, and serves no blocked clients.
 *
 * <p>Writing requests are also held back during a write stall of the store. Otherwise their commit
 * would block the event loop, and so delay reads.
 */
public final class Pause {
    private final ScheduledExecutorService loop;
    private final List<Runnable> endListeners = new ArrayList<>();

    /** The clients with a held request, oldest first. */
    private final Set<Client> held = new LinkedHashSet<>();

    /** The timer that ends the pause; null if no {@code CLIENT PAUSE} is active. */
    private @Nullable ScheduledFuture<?> timer;

    private boolean holdsAll;
    private boolean isStalled;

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
        release();
    }

    /** Returns whether writers are held only for a write stall. */
    public boolean isOnlyStalled() {
        return isStalled && timer == null;
    }

    /**
     * Holds back writing requests for as long as the store is stalled.
     *
     * @param delayMillis returns the time until the next check, or 0 if writes may proceed
     */
    public void stallIfNeeded(LongSupplier delayMillis) {
        long millis = isStalled ? 0 : delayMillis.getAsLong();
        if (millis > 0) {
            var _ = loop.schedule(() -> checkStall(delayMillis), millis, TimeUnit.MILLISECONDS);
            isStalled = true;
        }
    }

    public boolean isActive() {
        return timer != null || isStalled;
    }

    /**
     * Holds a request back if it must wait for the end of the pause. Returns true if the request
     * was held.
     */
    public boolean hold(Client client, Run request) {
        boolean isPaused =
                timer != null
                        && (holdsAll || request.runs(client.session(), Pause::writesOrPublishes));
        if (!isPaused && !(isStalled && request.runs(client.session(), Command::mayWrite))) {
            return false;
        }
        client.input().hold(new Pending(request, null));
        if (isPaused) {
            beginWait(client, Reason.PAUSE);
        } else {
            holdForStall(client);
        }
        return true;
    }

    /** Makes a client wait for the end of the current write stall. */
    public void holdForStall(Client client) {
        beginWait(client, Reason.STALL);
    }

    private void beginWait(Client client, Reason reason) {
        held.add(client);
        client.beginWait(new Waiting(reason, 0, () -> held.remove(client)));
    }

    private void checkStall(LongSupplier delayMillis) {
        isStalled = false;
        try {
            stallIfNeeded(delayMillis);
        } finally {
            if (!isStalled) {
                release();
            }
        }
    }

    /** Wakes the held clients. They are held again if a pause or a stall is still active. */
    private void release() {
        for (Client client : List.copyOf(held)) {
            client.resume();
        }
        endListeners.forEach(Runnable::run);
    }

    private static boolean writesOrPublishes(Command command) {
        return command.mayWrite() || command.has(Flag.PUBLISHES);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
