package dev.logkv.engine.store.admin;

import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;

/**
 * A cursor for repair that replaces sequence numbers with ages, which also order entries whose
 * sequence numbers were zeroed. A greater age is newer. An entry with sequence number 0 is older
 * than all others. Between two such entries for one key, the one in the higher-numbered table is
 * newer: a table is numbered when it is written, and 0 is written only if no older version exists
 * below.
 */
final class AgedCursor implements EntryCursor {

    /** Greater than every table number. */
    private static final long AGE_OF_SEQUENCE_0 = 1L << 62;

    private final EntryCursor source;
    private final long number;

    /**
     * Wraps a cursor.
     *
     * @param number the table's number; 0 for the log, whose operations all have sequence numbers
     */
    AgedCursor(EntryCursor source, long number) {
        this.source = source;
        this.number = number;
    }

    @Override
    public boolean next() {
        return source.next();
    }

    @Override
    public Operation operation() {
        return source.operation();
    }

    @Override
    public long sequence() {
        long sequence = source.sequence();
        return sequence == 0 ? number : age(sequence);
    }

    /** Converts a non-zero sequence number to an age. */
    private static long age(long sequence) {
        return AGE_OF_SEQUENCE_0 + sequence;
    }

    /** Returns whether an age belongs to an entry that was written with sequence number 0. */
    static boolean isSettled(long age) {
        return age < AGE_OF_SEQUENCE_0;
    }

    /** Returns a range deletion with its sequence number replaced by its age. */
    static RangeDeletion aged(RangeDeletion deletion) {
        return new RangeDeletion(deletion.from(), deletion.to(), age(deletion.sequence()));
    }
}
