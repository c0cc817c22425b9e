package dev.logkv.server.type.zset;

import org.jspecify.annotations.Nullable;

/** Reads a {@link Selection} of a sorted set. Not thread-safe. */
final class ScoreCursor implements AutoCloseable {

    /**
     * An iterator over members in the selection's direction. It may start before the selection
     * does.
     */
    interface Source extends AutoCloseable {

        /** Returns the next member, or null at the end. */
        @Nullable Scored next();

        @Override
        default void close() {}
    }

    private final Source source;
    private final Selection selection;

    /** The number of members read since the start bound. */
    private long read;

    ScoreCursor(Source source, Selection selection) {
        this.source = source;
        this.selection = selection;
    }

    /** Returns the next member, or null at the end, after which it must not be called again. */
    @Nullable Scored next() {
        while (selection.limit() > Math.max(0, read - selection.offset())) {
            Scored entry = source.next();
            if (entry == null) {
                break;
            }
            if (read == 0 && !selection.start().admits(entry, selection.reversed())) {
                continue;
            }
            if (!selection.end().admits(entry, !selection.reversed())) {
                break;
            }
            if (read++ >= selection.offset()) {
                return entry;
            }
        }
        return null;
    }

    @Override
    public void close() {
        source.close();
    }
}
