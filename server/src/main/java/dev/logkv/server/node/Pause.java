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
 * {@code CLIENT PAUSE}: holds back all requests, or those that write or publish. During a pause the
 * server changes no data by itself either: lanes hide expired keys instead of deleting them, and
 * serve no blocked clients.
 *
 * <p>A write stall of the store is a pause too, of the requests that write. A commit would wait for
 * it on the event loop, and so delay the reads.
 */
public final class Pause {
    private final ScheduledExecutorService loop;
    private final List<Runnable> endListeners = new ArrayList<>();

    /** The clients with a held request, oldest first. */
    private final Set<Client> held = new LinkedHashSet<>();

    /** Ends the pause; null if there is none. */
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

    /** Holds the writers back for as long as a lane asks for that. */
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

    /** Holds a request back if it must wait for the end of the pause. Returns whether it must. */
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
        client.keepQueuedTime(System.nanoTime());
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

    /** Admits the held requests again. A pause or a stall that continues holds them again. */
    private void release() {
        for (Client client : List.copyOf(held)) {
            client.endWait();
            client.wake();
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
