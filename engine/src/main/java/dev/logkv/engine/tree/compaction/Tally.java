package dev.logkv.engine.tree.compaction;

/**
 * Counts the input operations of a flush or compaction by {@link Fate}. Each operation is counted
 * exactly once.
 */
final class Tally {

    private long kept;
    private long keptAsTombstones;
    private long shadowed;
    private long covered;
    private long deleted;
    private long expired;

    void count(Fate fate) {
        switch (fate) {
            case KEPT -> kept++;
            case KEPT_AS_TOMBSTONE -> keptAsTombstones++;
            case SHADOWED -> shadowed++;
            case COVERED -> covered++;
            case DELETED -> deleted++;
            case EXPIRED -> expired++;
        }
    }

    void countCovered(long operations) {
        covered += operations;
    }

    /** Returns how many operations were written. */
    long written() {
        return kept + keptAsTombstones;
    }

    /** Returns how many operations were read. */
    long read() {
        return written() + shadowed + covered + deleted + expired;
    }

    @Override
    public String toString() {
        return "%s kept, %s kept as tombstones, %s shadowed, %s covered, %s deleted, %s expired"
                .formatted(kept, keptAsTombstones, shadowed, covered, deleted, expired);
    }
}
