package dev.logkv.engine.task;

import dev.logkv.Event;
import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where events go: to the log and to the user's listener. Faults are logged as warnings with their
 * cause; news only for those who ask for it, because a library is quiet on a user's console.
 *
 * <p>Neither is called on the thread that met the event. That thread may hold the write lock, or
 * somebody may wait for it who has what the listener needs: a class that opens its store while it
 * is being initialized, or {@link System#exit}, which waits for a hook that closes the store. So
 * the listener has a {@link CallbackDispatcher} of its own, and so has the log.
 *
 * <p>May be used by many threads.
 */
public final class Events {

    /**
     * How long opening and closing a store waits for the listener and the log, in milliseconds.
     * Long enough for any that does not wait for the caller itself.
     */
    private static final long AWAIT_MILLIS = 1_000;

    private final Consumer<? super Event> listener;
    private final Scheduler scheduler;
    private final long awaitMillis;
    private final SystemLog log;
    private final CallbackDispatcher<Event> events;

    /**
     * @param listener the user's; what it throws is logged and ignored
     * @param scheduler gives the threads that call the listener and the log
     */
    public Events(Consumer<? super Event> listener, Scheduler scheduler) {
        this(listener, scheduler, AWAIT_MILLIS);
    }

    /** As above, with another limit for {@link #await}, in milliseconds. */
    Events(Consumer<? super Event> listener, Scheduler scheduler, long awaitMillis) {
        this.listener = listener;
        this.scheduler = scheduler;
        this.awaitMillis = awaitMillis;
        this.log = new SystemLog(scheduler);
        this.events = new CallbackDispatcher<>(scheduler, "events", this::tell);
    }

    /** Has an event logged and the listener told. Never throws, and waits for neither. */
    public void fire(Event event) {
        try {
            log.log(event.isFault() ? Level.WARNING : Level.DEBUG, event::message, causeOf(event));
        } catch (OutOfMemoryError e) {
            // The listener must hear of the event all the same.
        }
        if (!events.send(event)) {
            long dropped = events.dropped();
            if (Long.bitCount(dropped) == 1) { // ever more seldom: there may be very many
                warn("the event listener does not keep up, and has missed %,d events", dropped);
            }
        }
    }

    /**
     * Waits until the listener and the log have heard of everything that was fired before, but for
     * a second at most, and not at all for a listener that calls this.
     */
    public void await() {
        long end = scheduler.millis() + awaitMillis;
        events.await(awaitMillis);
        log.await(Math.max(0, end - scheduler.millis()));
    }

    /** Logs a fault that has no event. Never throws. */
    void warn(String format, Object detail, @Nullable Throwable thrown) {
        try {
            log.log(Level.WARNING, () -> String.format(Locale.ROOT, format, detail), thrown);
        } catch (OutOfMemoryError e) {
            // Nothing is left to tell it with. Reporting a fault must not become one.
        }
    }

    /** Logs a fault that has no event, and no cause to show. Never throws. */
    public void warn(String format, Object detail) {
        warn(format, detail, null);
    }

    private void tell(Event event) {
        try {
            listener.accept(event);
        } catch (Throwable t) {
            warn("the event listener threw an exception for event %s", event, t);
        }
    }

    private static @Nullable Throwable causeOf(Event event) {
        return switch (event) {
            case Event.TaskFailed failed -> failed.cause();
            case Event.TurnedReadOnly turned -> turned.cause();
            case Event.IndexRebuilt rebuilt -> rebuilt.cause();
            case Event.Leaked leaked -> leaked.place();
            case Event.TailCut _, Event.TaskRecovered _, Event.SpaceLow _ -> null;
        };
    }
}
