package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.migrate.report.Refusal;
import java.util.function.IntFunction;

/**
 * Chooses how many elements to read at once, so that pages have a bounded size in bytes. The count
 * adapts to the sizes of earlier pages. A page that still turns out too large is abandoned while it
 * arrives, and requested again with fewer elements.
 */
public final class Pager {

    private static final long PAGE_BYTES = 512 << 10;

    /**
     * The reply size at which a page is abandoned. It is kept low because tiny elements take about
     * four times as much space on the heap as in a reply.
     */
    private static final long PAGE_BYTES_MAX = 4 * PAGE_BYTES;

    private static final int FIRST_COUNT = 256;

    private final int countMax;
    private int count;
    private long bytes;

    public Pager() {
        this(4096);
    }

    public Pager(int countMax) {
        this.countMax = countMax;
        count = Math.min(FIRST_COUNT, countMax);
    }

    /**
     * Reads a page.
     *
     * @param read reads the given number of elements; it must pass this pager to {@link
     *     Deployment#run}
     * @throws Refusal if even one element is too large
     */
    public <T> T next(IntFunction<T> read) {
        while (true) {
            bytes = 1;
            try {
                T page = read.apply(count);
                count = Math.clamp(count * PAGE_BYTES / bytes, 1, Math.min(2 * count, countMax));
                return page;
            } catch (Refusal e) {
                if (!e.isAboutSize() || count == 1) {
                    throw e;
                }
                count = Math.max(1, count / 8);
            }
        }
    }

    long bytesMax() {
        return count == 1 ? ElementLimit.BYTES_MAX : PAGE_BYTES_MAX;
    }

    /** Records the size of a pipeline's replies. */
    void received(long replyBytes) {
        bytes = Math.max(bytes, replyBytes);
    }
}
