package dev.logkv.engine.read;

import dev.logkv.engine.task.Signal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
 * them in the newer view. Only a {@linkplain Snapshots snapshot} reads at a lower number, and
 * compactions respect snapshots.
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

    /** Views that were replaced and are still pinned. Guarded by this. */
    private final Set<View> pinned = new HashSet<>();

    private final Signal unpinned;

    private volatile Consumer<View> onUpdate = ignored -> {};

    /**
     * The live state from which {@link #stayingAt} made this frozen state; null in a live state.
     */
    private final @Nullable ReadState origin;

    /**
     * Creates the state of a store.
     *
     * @param unpinned sent when a replaced view loses its last pin
     */
    public ReadState(View view, long visibleSequence, Signal unpinned) {
        this(view, visibleSequence, unpinned, null);
    }

    private ReadState(
            View view, long visibleSequence, Signal unpinned, @Nullable ReadState origin) {
        this.view = view;
        this.visibleSequence = visibleSequence;
        this.unpinned = unpinned;
        this.origin = origin;
    }

    /**
     * Returns a frozen state that always has the given view.
     *
     * @param pinned a view of this state, which the caller keeps pinned
     */
    ReadState stayingAt(View pinned) {
        return new ReadState(pinned, visibleSequence(), unpinned, this);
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
        View replaced;
        synchronized (this) {
            replaced = view;
            View next = change.apply(replaced);
            assert next != replaced : "the current view would lose its pin";
            onUpdate.accept(next);
            pinned.add(replaced);
            view = next;
        }
        unpin(replaced);
    }

    /** Pins and returns the current view. The caller must {@link #unpin} it. */
    public View pin() {
        View present = view;
        while (!present.tryPin()) {
            present = view;
        }
        return present;
    }

    public void unpin(View view) {
        if (origin != null) {
            origin.unpin(view);
            return;
        }
        if (view.unpin()) {
            assert view != this.view : "the current view has lost its last pin";
            synchronized (this) {
                pinned.remove(view);
            }
            unpinned.send();
        }
    }

    /** Returns the current view and all replaced views that are still pinned. */
    public synchronized List<View> liveViews() {
        List<View> live = new ArrayList<>(pinned);
        live.add(view);
        return live;
    }

    public long visibleSequence() {
        return (long) VISIBLE.getAcquire(this);
    }

    /** Makes all operations up to a sequence number visible. The caller holds the write lock. */
    public void publish(long sequence) {
        VISIBLE.setRelease(this, sequence);
    }
}
