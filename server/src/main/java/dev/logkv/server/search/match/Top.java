package dev.logkv.server.search.match;

import dev.logkv.server.storage.Budget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the first elements in an order, out of any number. Its memory counts against a budget. */
public final class Top<T> {
    /** The estimated heap size of a small element in the queue. */
    private static final int ELEMENT_BYTES = 48;

    private final long count;
    private final Comparator<T> order;
    private final Budget budget;
    private final ToLongFunction<T> moreBytes;
    private final PriorityQueue<T> kept;

    /**
     * Creates an empty selection.
     *
     * @param moreBytes estimates the memory to which an element refers
     */
    public Top(long count, Comparator<T> order, Budget budget, ToLongFunction<T> moreBytes) {
        this.count = count;
        this.order = order;
        this.budget = budget;
        this.moreBytes = moreBytes;
        kept = new PriorityQueue<>(order.reversed());
    }

    public void offer(T element) {
        if (kept.size() == count) {
            if (count == 0 || order.compare(element, kept.element()) >= 0) {
                return;
            }
            budget.unreserve(ELEMENT_BYTES + moreBytes.applyAsLong(kept.remove()));
        }
        budget.reserve(ELEMENT_BYTES + moreBytes.applyAsLong(element));
        kept.add(element);
    }

    /** Returns the element that a better one would displace, or null if there is still room. */
    public @Nullable T last() {
        return kept.size() == count ? kept.peek() : null;
    }

    /** Returns the kept elements in order, and empties the selection. */
    public List<T> drain() {
        var sorted = new ArrayList<>(kept);
        kept.clear();
        sorted.sort(order);
        return sorted;
    }
}
