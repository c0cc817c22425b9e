package dev.logkv.engine.store.read;

import dev.logkv.engine.base.task.Signal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The current view and the newest visible sequence number of a store. Writers, flushes and
 * compactions publish them, and readers load them without a lock. Thread-safe.
 *
 * <p>A reader must load the view first and the sequence number second. It then sees the view's
 * operations up to that number, which is the store's state at some instant between the two loads.
 * If the view was replaced in between, the reader sees the state at the replacement.
 *
 * <p>The opposite order is wrong. A compaction may drop versions that were overwritten at or before
 * the sequence number that is visible when it starts, and a reader with a lower number would miss
 * them in the newer view. Only a {@linkplain Readers#sequences snapshot} reads at a lower number,
 * and compactions respect snapshots.
 */
public final class ReadState {

    private static final VarHandle VISIBLE;

    static {
        try {
            VISIBLE =
                    MethodHandles.lookup()
                            .findVarHandle(ReadState.class, "visibleSequence", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private volatile View view;

    @SuppressWarnings("UnusedVariable") // read through VISIBLE
    private long visibleSequence;

    private final Signal toReclaim;
    private final Readers readers;

    private volatile Consumer<View> onUpdate = ignored -> {};

    /**
     * Creates the state of a store.
     *
     * @param toReclaim sent when a replaced view may have no pin
     */
    public ReadState(View view, long visibleSequence, Signal toReclaim) {
        this.view = view;
        this.visibleSequence = visibleSequence;
        this.toReclaim = toReclaim;
        this.readers = new Readers(this, toReclaim);
    }

    public Readers readers() {
        return readers;
    }

    public View view() {
        return view;
    }

    /** Sets a listener that gets each new view before the view is published. */
    public void onUpdate(Consumer<View> listener) {
        onUpdate = listener;
    }

    /** Atomically replaces the view by one that is derived from it. */
    public void update(UnaryOperator<View> change) {
        synchronized (this) {
            View next = change.apply(view);
            onUpdate.accept(next);
            view = next;
        }
        toReclaim.send();
    }

    /** Pins the current view. */
    public Pin pin() {
        return readers.pinView(null);
    }

    public long visibleSequence() {
        return (long) VISIBLE.getAcquire(this);
    }

    /** Makes all operations up to a sequence number visible. The caller holds the write lock. */
    public void publish(long sequence) {
        VISIBLE.setRelease(this, sequence);
    }
}
