package dev.logkv.engine.typed;

import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.engine.task.OverlapGuard;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Goes through a range one page after the other. No cursor is open between two calls, so an
 * iterator that nobody uses any more holds nothing but its page. Each page shows the bucket as it
 * was when the page was read.
 */
final class PagedIterator<E> implements Iterator<E> {

    /** Entries of the first page. Each later one has twice as many: who reads on may read all. */
    private static final int FIRST_PAGE_ENTRIES = 8;

    private static final int PAGE_ENTRIES_MAX = 1024;

    /** A page ends with the entry that reaches this size. */
    private static final long PAGE_BYTES = 256 << 10;

    private final MapSource bucket;
    private final boolean hasValues;
    private final Function<StoredEntry, E> decoder;
    private final OverlapGuard guard = new OverlapGuard("iterator");

    /** What no page has contained yet. */
    private Range rest;

    private ArrayDeque<StoredEntry> page = new ArrayDeque<>();
    private int pageEntries = FIRST_PAGE_ENTRIES;
    private boolean isLastPage;

    /** The entry that {@link #remove} removes. */
    private @Nullable StoredEntry returned;

    /**
     * @param hasValues whether the decoder needs the values; without them, they are not read
     * @param decoder makes an element of an entry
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
            returned = null; // an entry that fails to decode is not returned, so not removable
            StoredEntry entry = page.remove();
            E element = decoder.apply(entry.copy());
            returned = entry;
            return element;
        } finally {
            guard.endChange(stamp);
        }
    }

    /**
     * {@inheritDoc} An element with a value is only removed if no other value has replaced it, so
     * that a filter never removes what it has not seen.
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
                bucket.compareAndSet(entry.key(), entry.value(), null);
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
        try (Cursor cursor = bucket.scan(rest)) {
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
