package dev.logkv.engine.store.read;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.task.Events;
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

    private final Events events;
    private Consumer<? super LogKVException.ReadOnly> turnedReadOnly = ignored -> {};
    private Consumer<LogKVException.Corruption> metCorruption = ignored -> {};
    private Runnable settle = () -> {};

    /**
     * Why the store is read-only, or null. Written after {@link #cause}, and without allocating.
     */
    private volatile @Nullable String reason;

    private @Nullable Throwable cause;

    /** Whether a write has failed that may yet become visible, see {@link #checkReadable}. */
    private volatile boolean isUnsettled;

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
        reason = "it was opened with openReadOnly";
        turnedReadOnly.accept(new LogKVException.ReadOnly());
    }

    /** Makes the store read-only. Only the first reason is kept. */
    public void turnReadOnly(String reason, @Nullable Throwable cause) {
        synchronized (this) {
            if (this.reason != null) {
                return;
            }
            this.cause = cause;
            this.reason = reason;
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
    private void notifyAgain(String present, LogKVException.ReadOnly refusal) {
        if (hasListenerFailed) {
            turnedReadOnly.accept(refusal);
            hasListenerFailed = false;
            events.fire(new Event.TurnedReadOnly(present, cause));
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

    /**
     * Sets the action that <em>settles</em> a failed write, that is, determines whether the write
     * has taken effect. Must be called before the first write.
     */
    public void onUnsettled(Runnable settlement) {
        settle = settlement;
    }

    /**
     * Sets whether a write has failed and may or may not have taken effect. Requires the write
     * lock.
     */
    public void setUnsettled(boolean unsettled) {
        isUnsettled = unsettled;
    }

    public boolean isUnsettled() {
        return isUnsettled && takesWrites();
    }

    /**
     * Checks that the store is open. If a write has failed for lack of memory, also determines now
     * whether it has taken effect. Otherwise this read could miss the write and a later read see
     * it, and the caller would act on the wrong state.
     */
    public void checkReadable() {
        if (isUnsettled || closed) {
            checkOpen();
            if (reason == null) {
                settle.run();
            }
        }
    }

    public void checkWritable() {
        checkOpen();
        checkNotReadOnly();
    }

    public void checkNotReadOnly() {
        String present = reason;
        if (forReading) {
            throw new LogKVException.ReadOnly();
        }
        if (present != null) {
            LogKVException.ReadOnly refusal = new LogKVException.ReadOnly(present, cause);
            notifyAgain(present, refusal);
            throw refusal;
        }
    }

    public boolean takesWrites() {
        return !closed && reason == null;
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
        return reason != null;
    }

    public Optional<String> readOnlyReason() {
        String present = reason;
        if (present == null || forReading) {
            return Optional.empty();
        }
        return Optional.of(cause == null ? present : present + ": " + cause);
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
