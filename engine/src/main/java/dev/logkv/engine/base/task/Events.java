package dev.logkv.engine.base.task;

import dev.logkv.Event;
import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the events of a store to the system logger and to the user's listener. Faults are logged as
 * warnings with their cause. Other events are logged at debug level, to keep the user's console
 * quiet. Thread-safe.
 *
 * <p>The listener and the logger each have their own {@link CallbackDispatcher}. Calling them on
 * the thread that fires the event could deadlock: that thread may hold the write lock, or a thread
 * that holds something the listener needs may be waiting for it. Examples are a class that opens a
 * store in its static initializer, and {@link System#exit} waiting for a shutdown hook that closes
 * the store.
 */
public final class Events {

    /**
     * How long opening or closing a store waits for the listener and the logger, in milliseconds.
     * The limit prevents a deadlock if either of them is waiting for the caller.
     */
    private static final long AWAIT_MILLIS = 1_000;

    private final Consumer<? super Event> listener;
    private final Scheduler scheduler;
    private final long awaitMillis;
    private final SystemLog log;
    private final CallbackDispatcher<Event> events;

    /**
     * Creates the event sink of one store.
     *
     * @param listener the user's listener; its exceptions are logged and ignored
     * @param scheduler provides the threads that call the listener and the logger
     */
    public Events(Consumer<? super Event> listener, Scheduler scheduler) {
        this(listener, scheduler, AWAIT_MILLIS);
    }

    /** Creates an event sink with a custom timeout for {@link #await}, in milliseconds. */
    Events(Consumer<? super Event> listener, Scheduler scheduler, long awaitMillis) {
        this.listener = listener;
        this.scheduler = scheduler;
        this.awaitMillis = awaitMillis;
        this.log = new SystemLog(scheduler);
        this.events = new CallbackDispatcher<>(scheduler, "events", this::tell);
    }

    /** Queues an event for the logger and the listener. Never throws, and waits for neither. */
    public void fire(Event event) {
        try {
            log.log(event.isFault() ? Level.WARNING : Level.DEBUG, event::message, causeOf(event));
        } catch (OutOfMemoryError e) {
            // The listener must still get the event.
        }
        if (!events.send(event)) {
            long dropped = events.dropped();
            if (Long.bitCount(dropped) == 1) { // only at powers of two: there may be very many
                warn("the event listener is too slow and has missed %,d events", dropped);
            }
        }
    }

    /**
     * Waits up to a second until the listener and the logger have received all earlier events. Does
     * not wait for the listener if the listener itself calls this.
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
            // No memory is left to log with. Reporting a fault must not cause another.
        }
    }

    /** Logs a fault that has no event and no cause. Never throws. */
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
            case Event.TailCut ignored -> null;
            case Event.TaskRecovered ignored -> null;
            case Event.SpaceLow ignored -> null;
        };
    }
}
