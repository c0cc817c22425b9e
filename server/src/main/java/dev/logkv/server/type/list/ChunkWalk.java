package dev.logkv.server.type.list;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the chunks that overlap a range of a list's indexes. It may replace each chunk that
 * it visits. All indexes refer to the list as it was before the pass. Not thread-safe.
 */
final class ChunkWalk {

    /** What a walk does with a chunk. */
    interface Step {
        /**
         * Returns the chunks that replace {@code chunk}, or null to keep it. Empty chunks are
         * ignored.
         *
         * @param start the index of the chunk's first element
         */
        @Nullable List<Chunk> visit(ChunkWalk walk, long start, Chunk chunk);
    }

    private final long from;
    private final long to;
    private final ListEnd first;
    private final Step step;
    private boolean stopped;

    /**
     * Creates a walk over the indexes {@code from}, inclusive, to {@code to}, exclusive, starting
     * at the end {@code first}.
     */
    ChunkWalk(long from, long to, ListEnd first, Step step) {
        this.from = from;
        this.to = to;
        this.first = first;
        this.step = step;
    }

    ListEnd first() {
        return first;
    }

    /** Ends the walk after the current chunk. */
    void stop() {
        stopped = true;
    }

    /**
     * Returns whether the walk is still running, and its range overlaps the {@code count} elements
     * at {@code start}.
     */
    boolean overlaps(long start, long count) {
        return !stopped && Math.max(start, from) < Math.min(start + count, to);
    }

    /** Runs the step on a chunk, if the walk includes it. */
    @Nullable List<Chunk> visit(long start, Chunk chunk) {
        return overlaps(start, chunk.count()) ? step.visit(this, start, chunk) : null;
    }

    /** Returns the part of a visited chunk that is in the range. */
    Chunk inside(long start, Chunk chunk) {
        return chunk.slice(indexIn(chunk, from - start), indexIn(chunk, to - start));
    }

    /** Returns the part of a visited chunk that follows the range, in the walk's direction. */
    Chunk beyond(long start, Chunk chunk) {
        return first == ListEnd.LEFT
                ? chunk.slice(indexIn(chunk, to - start), chunk.count())
                : chunk.slice(0, indexIn(chunk, from - start));
    }

    private static int indexIn(Chunk chunk, long index) {
        return Math.clamp(index, 0, chunk.count());
    }
}
