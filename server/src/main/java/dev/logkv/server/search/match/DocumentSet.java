package dev.logkv.server.search.match;

import dev.logkv.server.storage.Budget;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** A set of documents' numbers, as a sparse bitmap. Its memory counts against a budget. */
final class DocumentSet {
    private static final int PAGE_BITS = 9;
    private static final int PAGE_WORDS = (1 << PAGE_BITS) / Long.SIZE;

    /** The heap size of a page with its entry in the map. */
    private static final int PAGE_BYTES = 160;

    static final int BLOCK_NUMBERS = 8192;

    private final Budget budget;
    private final Map<Long, long[]> pages = new HashMap<>();
    private long lastIndex = -1;
    private long[] lastPage = {};
    private long size;

    DocumentSet(Budget budget) {
        this.budget = budget;
    }

    long size() {
        return size;
    }

    /**
     * Visits the numbers in ascending order, some thousands at a time, until the visitor returns
     * false.
     */
    void forEachBlock(Predicate<long[]> visitor) {
        long[] block = new long[(int) Math.min(size, BLOCK_NUMBERS)];
        int count = 0;
        for (long index : pages.keySet().stream().mapToLong(Long::longValue).sorted().toArray()) {
            long[] page = Objects.requireNonNull(pages.get(index));
            for (int word = 0; word < PAGE_WORDS; word++) {
                for (long bits = page[word]; bits != 0; bits &= bits - 1) {
                    block[count++] =
                            (index << PAGE_BITS)
                                    + (long) word * Long.SIZE
                                    + Long.numberOfTrailingZeros(bits);
                    if (count == block.length) {
                        if (!visitor.test(block)) {
                            return;
                        }
                        count = 0;
                    }
                }
            }
        }
        if (count > 0) {
            var _ = visitor.test(Arrays.copyOf(block, count));
        }
    }

    void forEach(LongConsumer visitor) {
        forEachBlock(block -> {
            for (long number : block) {
                visitor.accept(number);
            }
            return true;
        });
    }

    long[] toArray() {
        LongStream.Builder numbers = LongStream.builder();
        forEach(numbers);
        return numbers.build().toArray();
    }

    void add(long number) {
        if (number >>> PAGE_BITS != lastIndex) {
            lastPage = pages.computeIfAbsent(number >>> PAGE_BITS, _ -> newPage());
            lastIndex = number >>> PAGE_BITS;
        }
        size += ~lastPage[wordOf(number)] >>> number & 1;
        lastPage[wordOf(number)] |= 1L << number;
    }

    boolean contains(long number) {
        long[] page = size == 0 ? null : pages.get(number >>> PAGE_BITS);
        return page != null && (page[wordOf(number)] >>> number & 1) != 0;
    }

    /**
     * Returns a bit for each of the 32 numbers from a multiple of 32 on, the lowest for the first.
     */
    int bitsFrom(long first) {
        long[] page = pages.get(first >>> PAGE_BITS);
        return page == null ? 0 : (int) (page[wordOf(first)] >>> first);
    }

    /** Returns the memory to the budget. The set must not be used afterwards. */
    void release() {
        budget.unreserve((long) pages.size() * PAGE_BYTES);
    }

    private long[] newPage() {
        budget.reserve(PAGE_BYTES);
        return new long[PAGE_WORDS];
    }

    private static int wordOf(long number) {
        return (int) (number / Long.SIZE % PAGE_WORDS);
    }
}
