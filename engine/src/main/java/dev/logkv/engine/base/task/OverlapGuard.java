package dev.logkv.engine.base.task;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Detects overlapping calls on an object that has a position, such as a cursor. A lock would hide
 * that mistake: each thread would silently act on the entry that another has moved to. The guard
 * has no owner thread, so the object can be handed over or synchronized externally.
 *
 * <p>It is a sequence lock that throws instead of waiting. A change costs one compare-and-set, and
 * a read writes nothing. After one overlap every call fails, so catching the exception does not
 * hide it from the other threads.
 */
public final class OverlapGuard {

    private static final VarHandle VERSION = versionHandle();

    private final String what;

    /** Odd during a change. */
    private volatile int version;

    private volatile boolean hasOverlapped;

    /**
     * @param what names the guarded object in messages
     */
    public OverlapGuard(String what) {
        this.what = what;
    }

    /** Begins a change, and returns the stamp to pass to {@link #endChange}. */
    public int beginChange() {
        int stamp = beginRead();
        if (!VERSION.compareAndSet(this, stamp, stamp + 1)) {
            throw overlap();
        }
        return stamp;
    }

    /** Ends a change, whether or not it has succeeded. */
    public void endChange(int stamp) {
        VERSION.setRelease(this, stamp + 2);
    }

    /** Begins a read, and returns the stamp to pass to {@link #endRead}. */
    public int beginRead() {
        int stamp = version;
        if ((stamp & 1) != 0 || hasOverlapped) {
            throw overlap();
        }
        return stamp;
    }

    /** Throws if a change began during the read, whose result or exception is then meaningless. */
    public void endRead(int stamp) {
        VarHandle.acquireFence();
        if (version != stamp) {
            throw overlap();
        }
    }

    /** Returns whether a change is in progress. */
    public boolean isChanging() {
        return (version & 1) != 0;
    }

    /** Returns whether two calls have ever overlapped. */
    public boolean hasOverlapped() {
        return hasOverlapped;
    }

    private IllegalStateException overlap() {
        hasOverlapped = true;
        return new IllegalStateException(
                "the "
                        + what
                        + " is not thread-safe and was used by two threads at once:"
                        + " give each thread its own, or synchronize them");
    }

    private static VarHandle versionHandle() {
        try {
            return MethodHandles.lookup().findVarHandle(OverlapGuard.class, "version", int.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
