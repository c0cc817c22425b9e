package dev.logkv.engine.read;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.task.Events;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The status of a store: writable, read-only or closed. Also translates failures of memory-mapped
 * reads into API exceptions. Thread-safe once the listeners are set.
 *
 * <p>The first fault that makes the store read-only remains the reported reason, in every exception
 * and in the metrics, until the store is reopened. A store never becomes writable again through a
 * retry.
 */
public final class Health {

    /** Part of the JVM's error message for a mapped page that could not be read or written. */
    private static final String FAULT_IN_MAPPING = "unsafe memory access";

    private record Fault(String reason, @Nullable Throwable cause) {}

    private final Events events;
    private Consumer<? super LogKVException.ReadOnly> turnedReadOnly = _ -> {};
    private Consumer<LogKVException.Corruption> metCorruption = _ -> {};
    private volatile @Nullable Fault fault;
    private volatile boolean poisoned;
    private volatile boolean forReading;
    private volatile boolean closed;

    /** Whether the read-only listener failed, so that some waiters may not have been released. */
    private volatile boolean hasListenerFailed;

    public Health(Events events) {
        this.events = events;
    }

    /**
     * Sets the listener that runs when the store becomes read-only for any reason. It releases the
     * threads that wait for work which will no longer be done. Call this before anything can fail.
     */
    public void onReadOnly(Consumer<? super LogKVException.ReadOnly> listener) {
        turnedReadOnly = listener;
    }

    /** Sets the listener for corruption that reads meet. Call it before the first read. */
    public void onCorruption(Consumer<LogKVException.Corruption> listener) {
        metCorruption = listener;
    }

    /** Reports corruption that was found in the background, as if a read had met it. */
    public void reportCorruption(LogKVException.Corruption cause) {
        metCorruption.accept(cause);
    }

    /** Reports a fault that leaves the store writable. */
    public void report(Event fault) {
        events.fire(fault);
    }

    /** Makes the store read-only because the log is unreliable. The log is never fsynced again. */
    public void poison(String reason, @Nullable Throwable cause) {
        poisoned = true;
        turnReadOnly(reason, cause);
    }

    /**
     * Makes the store read-only from the start, for {@code openReadOnly}. Another process may be
     * writing to it.
     */
    public void openForReading() {
        forReading = true;
        poisoned = true;
        fault = new Fault("it was opened with openReadOnly", null);
        turnedReadOnly.accept(new LogKVException.ReadOnly());
    }

    /** Makes the store read-only. Only the first reason is kept. */
    public void turnReadOnly(String reason, @Nullable Throwable cause) {
        synchronized (this) {
            if (fault != null) {
                return;
            }
            fault = new Fault(reason, cause);
        }
        try {
            turnedReadOnly.accept(new LogKVException.ReadOnly(reason, cause));
        } catch (Throwable failure) {
            hasListenerFailed = true;
            throw failure;
        }
        events.fire(new Event.TurnedReadOnly(reason, cause));
    }

    /** Calls the read-only listener again if it failed, for example for lack of memory or stack. */
    private void notifyAgain(Fault present, LogKVException.ReadOnly refusal) {
        if (hasListenerFailed) {
            turnedReadOnly.accept(refusal);
            hasListenerFailed = false;
            events.fire(new Event.TurnedReadOnly(present.reason(), present.cause()));
        }
    }

    public void close() {
        closed = true;
    }

    public void checkOpen() {
        if (closed) {
            throw closedException(null);
        }
    }

    public void checkWritable() {
        checkOpen();
        checkNotReadOnly();
    }

    public void checkNotReadOnly() {
        Fault present = fault;
        if (forReading) {
            throw new LogKVException.ReadOnly();
        }
        if (present != null) {
            LogKVException.ReadOnly refusal =
                    new LogKVException.ReadOnly(present.reason(), present.cause());
            notifyAgain(present, refusal);
            throw refusal;
        }
    }

    public boolean takesWrites() {
        return !closed && fault == null;
    }

    public boolean isClosed() {
        return closed;
    }

    public boolean isPoisoned() {
        return poisoned;
    }

    /** Returns whether the store was opened read-only, and so does not own its files. */
    public boolean isForReading() {
        return forReading;
    }

    public boolean isReadOnly() {
        return fault != null;
    }

    public Optional<String> readOnlyReason() {
        Fault present = fault;
        if (present == null || forReading) {
            return Optional.empty();
        }
        return Optional.of(
                present.cause() == null
                        ? present.reason()
                        : present.reason() + ": " + present.cause());
    }

    /**
     * Translates a failure of a memory-mapped read into the exception for the caller. An unmapped
     * segment means that the store was closed, and an {@link InternalError} from the JVM means that
     * the disk could not read a page. A pending page fault takes precedence over any other failure,
     * because it may have caused that failure; see {@link MappedReads}.
     */
    public RuntimeException explain(Throwable thrown) {
        InternalError fault = MappedReads.takeFault();
        return switch (fault == null ? thrown : fault) {
            case IllegalStateException e -> closed ? closedException(e) : e;
            case InternalError e when String.valueOf(e.getMessage()).contains(FAULT_IN_MAPPING) ->
                    new LogKVException.Io(
                            "a file of the store cannot be read: disk I/O error on a memory-mapped page",
                            e);
            case LogKVException.Corruption e -> {
                metCorruption.accept(e);
                yield e;
            }
            case RuntimeException e -> e;
            case Error e -> throw e;
            default -> new IllegalStateException(thrown);
        };
    }

    /**
     * Returns whether this is the JVM's error for a mapped page that could not be read or written.
     */
    public static boolean isFaultInMapping(Throwable thrown) {
        return thrown instanceof InternalError
                && String.valueOf(thrown.getMessage()).contains(FAULT_IN_MAPPING);
    }

    public static IllegalStateException closedException(@Nullable Throwable cause) {
        return new IllegalStateException("the store is closed", cause);
    }
}
