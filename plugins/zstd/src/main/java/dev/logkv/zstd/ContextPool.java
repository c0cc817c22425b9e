package dev.logkv.zstd;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bounded pool of native contexts. A caller never waits: if no context is idle, it gets a new
 * one. A context is taken only for one call, in which a virtual thread keeps its carrier, so
 * virtual threads use no more contexts than there are carriers. Thread-safe.
 *
 * @param <C> the type of a context
 */
final class ContextPool<C> {

    /** The distance between two slots, and from the array's length: 128 bytes, a cache line. */
    private static final int SPACING = 32;

    private final int slots;
    private final AtomicReferenceArray<@Nullable C> idle;
    private final Supplier<C> factory;
    private final Consumer<C> closer;
    private final long contextBytes;
    private final AtomicLong nativeBytes;

    /**
     * @param slots the maximum number of idle contexts
     * @param contextBytes the size of a context, which is added to {@code nativeBytes}
     */
    ContextPool(
            int slots,
            Supplier<C> factory,
            Consumer<C> closer,
            long contextBytes,
            AtomicLong nativeBytes) {
        this.slots = slots;
        this.idle = new AtomicReferenceArray<>((slots + 1) * SPACING);
        this.factory = factory;
        this.closer = closer;
        this.contextBytes = contextBytes;
        this.nativeBytes = nativeBytes;
    }

    /** Returns a context, which the caller must pass to {@link #give} or {@link #discard}. */
    C take() {
        for (int i = 0; i < slots; i++) {
            int slot = slot(i);
            C context = idle.get(slot);
            if (context != null && idle.compareAndSet(slot, context, null)) {
                return context;
            }
        }
        C context = Allocations.run(factory);
        nativeBytes.addAndGet(contextBytes);
        return context;
    }

    void give(C context) {
        for (int i = 0; i < slots; i++) {
            int slot = slot(i);
            if (idle.get(slot) == null && idle.compareAndSet(slot, null, context)) {
                return;
            }
        }
        discard(context);
    }

    void discard(C context) {
        closer.accept(context);
        nativeBytes.addAndGet(-contextBytes);
    }

    /** Changes the idle contexts that pass a test. */
    void update(Predicate<C> test, Consumer<C> change) {
        for (int i = 0; i < slots; i++) {
            int slot = slot(i);
            C context = idle.get(slot);
            if (context != null && test.test(context) && idle.compareAndSet(slot, context, null)) {
                try {
                    change.accept(context);
                } finally {
                    give(context);
                }
            }
        }
    }

    /** Frees the idle contexts. */
    void trim() {
        for (int i = 0; i < slots; i++) {
            C context = idle.getAndSet(slot(i), null);
            if (context != null) {
                discard(context);
            }
        }
    }

    /** Returns the index of the nth slot that this thread tries. */
    private int slot(int attempt) {
        return (int) ((Thread.currentThread().threadId() + attempt) % slots + 1) * SPACING;
    }
}
