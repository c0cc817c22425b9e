package dev.logkv.engine.typed.map;

import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.engine.base.task.OverlapGuard;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A weakly consistent map iterator that reads a range in pages. No cursor stays open between calls,
 * so an abandoned iterator holds only its current page. Each page reflects the bucket at the time
 * it was read. Not thread-safe; overlapping calls are detected and rejected.
 */
final class PagedIterator<E> implements Iterator<E> {

    /**
     * The number of entries in the first page. Each later page is twice as large, up to a limit,
     * because a long scan is likely to continue.
     */
    private static final int FIRST_PAGE_ENTRIES = 8;

    private static final int PAGE_ENTRIES_MAX = 1024;

    /**
     * The soft limit of a page's size in bytes. The entry that reaches the limit is still included.
     */
    private static final long PAGE_BYTES = 256 << 10;

    private final MapSource bucket;
    private final boolean hasValues;
    private final Function<StoredEntry, E> decoder;
    private final OverlapGuard guard = new OverlapGuard("iterator");

    /** The part of the range that has not been read yet. */
    private Range rest;

    private ArrayDeque<StoredEntry> page = new ArrayDeque<>();
    private int pageEntries = FIRST_PAGE_ENTRIES;
    private boolean isLastPage;

    /** The entry that {@link #remove} removes. */
    private @Nullable StoredEntry returned;

    /**
     * Creates an iterator over a range.
     *
     * @param hasValues whether the decoder needs the values; if not, they are not read
     * @param decoder converts a stored entry to an element
     */
    PagedIterator(
            MapSource bucket, Range range, boolean hasValues, Function<StoredEntry, E> decoder) {
        this.bucket = bucket;
        this.rest = range;
        this.hasValues = hasValues;
        this.decoder = decoder;
    }

    @Override
    public boolean hasNext() {
        int stamp = guard.beginChange();
        try {
            return fillPage();
        } finally {
            guard.endChange(stamp);
        }
    }

    private boolean fillPage() {
        if (page.isEmpty() && !isLastPage) {
            readPage();
        }
        return !page.isEmpty();
    }

    @Override
    public E next() {
        int stamp = guard.beginChange();
        try {
            if (!fillPage()) {
                throw new NoSuchElementException();
            }
            returned = null; // an entry that fails to decode must not be removable
            StoredEntry entry = page.remove();
            E element = decoder.apply(entry.copy());
            returned = entry;
            return element;
        } finally {
            guard.endChange(stamp);
        }
    }

    /**
     * {@inheritDoc} An iterator over values or entries removes the entry only if its value is
     * unchanged, so {@code removeIf} never removes a value that its predicate has not seen.
     */
    @Override
    public void remove() {
        int stamp = guard.beginChange();
        try {
            StoredEntry entry = returned;
            if (entry == null) {
                throw new IllegalStateException("no element to remove: call next() first");
            }
            returned = null;
            if (hasValues) {
                bucket.compareAndSet(entry.key(), entry.value(), null, false);
            } else {
                bucket.delete(entry.key());
            }
        } finally {
            guard.endChange(stamp);
        }
    }

    private void readPage() {
        var entries = new ArrayDeque<StoredEntry>();
        int wanted = bucket.allowsReadAhead() ? pageEntries : 1;
        boolean isEnd = false;
        try (Cursor cursor = bucket.reader().scan(rest)) {
            long bytes = 0;
            while (!isEnd && entries.size() < wanted && bytes < PAGE_BYTES) {
                isEnd = !cursor.next();
                if (!isEnd) {
                    entries.add(StoredEntry.at(cursor, hasValues));
                    bytes += entries.getLast().bytes();
                }
            }
        }
        if (!entries.isEmpty()) {
            rest = rest.after(entries.getLast().key());
        }
        page = entries;
        isLastPage = isEnd;
        pageEntries = Math.min(2 * pageEntries, PAGE_ENTRIES_MAX);
    }
}
