package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.migrate.report.ProgressReporter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A cursor that reads an ordered sequence in pages, each starting after the last element read. */
public final class Paged<T> {

    /** Reads pages. */
    public interface Source<T> {

        /**
         * Returns up to {@code count} elements that follow {@code after}, or the first elements if
         * {@code after} is null.
         */
        List<T> read(@Nullable T after, int count, Pager pager);
    }

    private final Source<T> source;
    private final Pager pager;
    private final ProgressReporter progress;
    private final Deque<T> page = new ArrayDeque<>();
    private @Nullable T last;
    private boolean isLastPage;

    public Paged(Pager pager, ProgressReporter progress, Source<T> source) {
        this.pager = pager;
        this.progress = progress;
        this.source = source;
    }

    /** Returns the next element without consuming it, or null at the end. */
    public @Nullable T peek() {
        if (page.isEmpty() && !isLastPage) {
            progress.advance(0);
            page.addAll(pager.next(this::read));
            last = page.peekLast();
        }
        return page.peekFirst();
    }

    /** Returns the next element, or null at the end. */
    public @Nullable T next() {
        return peek() == null ? null : page.removeFirst();
    }

    /** Consumes and returns the elements that have been read ahead. */
    public List<T> restOfPage() {
        List<T> rest = List.copyOf(page);
        page.clear();
        return rest;
    }

    private List<T> read(int count) {
        List<T> elements = source.read(last, count, pager);
        isLastPage = elements.size() < count;
        return elements;
    }

    /** Consumes both sequences until they differ, and returns whether they are equal. */
    public boolean matches(Paged<T> other, BiPredicate<T, T> isEqual) {
        while (true) {
            T mine = next();
            T theirs = other.next();
            if (mine == null || theirs == null) {
                return mine == null && theirs == null;
            }
            if (!isEqual.test(mine, theirs)) {
                return false;
            }
        }
    }
}
