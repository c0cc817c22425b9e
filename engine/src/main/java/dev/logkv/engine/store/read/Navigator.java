package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.KeyRange;

/**
 * Translates a cursor's moves into steps of a scan that runs in one direction. A seek or a change
 * of direction restarts the scan on the rest of the range, as seen from the new position. The
 * cursor makes the step itself, between {@link #prepare} and {@link #arrived}, so that a plain scan
 * has no interface call. Not thread-safe.
 */
public final class Navigator {

    /** A scan in one direction over a view that does not change. */
    public interface Scan {

        /** Advances to the next entry. Returns false at the end, and from then on. */
        boolean next();

        /** Returns the key of the current entry, which must not be modified. */
        byte[] key();

        /** Moves before the first entry of another range, which may have either direction. */
        void restart(KeyRange rest);
    }

    private static final long UNLIMITED = Long.MAX_VALUE;

    private final Scan scan;
    private KeyRange range;

    /** The limit of {@link #range}, until the first restart turns it into a bound. */
    private long limit;

    private long visited;
    private boolean isBackwards;
    private boolean isStarted;

    /** Whether the last move found an entry. If not, it left the range in its direction. */
    private boolean isAtEntry;

    /**
     * Creates a navigator that is before the first entry.
     *
     * @param scan an unstarted scan of the range
     */
    public Navigator(Scan scan, KeyRange range, long limit) {
        this.scan = scan;
        this.range = range;
        this.limit = limit;
    }

    /**
     * Positions the scan so that its next step completes a move. Returns false if the limit forbids
     * that step.
     */
    public boolean prepare(Move move) {
        if (move.isSeek() || move.isBackwards() != isBackwards) {
            restart(move);
        }
        return visited < limit;
    }

    /** Records whether the prepared move has found an entry. */
    public void arrived(boolean isFound) {
        isStarted = true;
        isAtEntry = isFound;
        if (isFound) {
            visited++;
        }
    }

    private void restart(Move move) {
        byte[] key = isAtEntry && !move.isSeek() ? scan.key() : move.key();
        if (limit != UNLIMITED) {
            range = limited();
            limit = UNLIMITED;
        }
        isBackwards = move.isBackwards();
        KeyRange rest = isBackwards ? range.turned() : range;
        if (key != null) {
            rest = rest.startingAt(key, move.isSeek());
        } else if (!isStarted && !move.isSeek()) {
            rest = rest.emptied(); // a step back from before the first entry
        }
        scan.restart(rest);
    }

    /**
     * Returns the part of the range that the limit selects. The scan has only advanced so far, and
     * now continues to the last entry of that part.
     */
    private KeyRange limited() {
        if (limit == 0) {
            return range.emptied();
        }
        for (; visited < limit; visited++) {
            if (!scan.next()) {
                return range;
            }
        }
        return range.turned().startingAt(scan.key(), true).turned();
    }
}
