package dev.logkv.engine.read;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.task.Events;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Whether a store is open, and whether it still takes writes. The first fault that makes it
 * read-only stays the reason, in every exception and in the figures, until the store is opened
 * again: nothing is retried and believed.
 */
public final class Health {

    /** What the JVM says of a page that could not be read or written. */
    private static final String FAULT_IN_MAPPING = "unsafe memory access";

    private record Fault(String reason, @Nullable Throwable cause) {}

    private final Events events;
    private Consumer<? super LogKVException.ReadOnly> turnedReadOnly = _ -> {};
    private Consumer<LogKVException.Corruption> metCorruption = _ -> {};
    private volatile @Nullable Fault fault;
    private volatile boolean poisoned;
    private volatile boolean forReading;
    private volatile boolean closed;

    /** Whether those who let others wait may not all know of the fault. */
    private volatile boolean isUntold;

    public Health(Events events) {
        this.events = events;
    }

    /**
     * Says who is told when the store turns read-only, whatever the reason: whoever lets others
     * wait for what will not be done any more. Before anything can fail.
     */
    public void onReadOnly(Consumer<? super LogKVException.ReadOnly> listener) {
        turnedReadOnly = listener;
    }

    /** Sets the listener for corruption that reads meet. Call it before the first read. */
    public void onCorruption(Consumer<LogKVException.Corruption> listener) {
        metCorruption = listener;
    }

    /** Reports a fault that leaves the store writable. */
    public void report(Event fault) {
        events.fire(fault);
    }

    /**
     * Refuses every later write, because the log cannot be relied on any more: it is not forced
     * again either.
     */
    public void poison(String reason, @Nullable Throwable cause) {
        poisoned = true;
        turnReadOnly(reason, cause);
    }

    /** Refuses every write from the beginning: the store is another process's, or nobody's. */
    public void openForReading() {
        forReading = true;
        poisoned = true;
        fault = new Fault("it was opened with openReadOnly", null);
        turnedReadOnly.accept(new LogKVException.ReadOnly());
    }

    /** Refuses every later write. */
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
            isUntold = true;
            throw failure;
        }
        events.fire(new Event.TurnedReadOnly(reason, cause));
    }

    /** Tells again whoever lets others wait, if memory or stack has run out in the middle of it. */
    private void tellAgain(Fault present, LogKVException.ReadOnly refusal) {
        if (isUntold) {
            turnedReadOnly.accept(refusal);
            isUntold = false;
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
            tellAgain(present, refusal);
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

    /** Returns whether the files are another process's, or nobody's. */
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
     * Explains what a read of mapped memory threw. Memory that is gone means that the store was
     * closed; an {@link InternalError} of the JVM that the device could not serve the page. Any
     * other failure may come from such a page, see {@link MappedReads}, and is explained by it
     * then.
     */
    public RuntimeException explain(Throwable thrown) {
        InternalError fault = MappedReads.takeFault();
        return switch (fault == null ? thrown : fault) {
            case IllegalStateException e -> closed ? closedException(e) : e;
            case InternalError e when String.valueOf(e.getMessage()).contains(FAULT_IN_MAPPING) ->
                    new LogKVException.Io(
                            "a file of the store cannot be read: the device fails", e);
            case LogKVException.Corruption e -> {
                metCorruption.accept(e);
                yield e;
            }
            case RuntimeException e -> e;
            case Error e -> throw e;
            default -> new IllegalStateException(thrown);
        };
    }

    /** Returns whether the JVM says that a page could not be read or written. */
    public static boolean isFaultInMapping(Throwable thrown) {
        return thrown instanceof InternalError
                && String.valueOf(thrown.getMessage()).contains(FAULT_IN_MAPPING);
    }

    public static IllegalStateException closedException(@Nullable Throwable cause) {
        return new IllegalStateException("the store is closed", cause);
    }
}
