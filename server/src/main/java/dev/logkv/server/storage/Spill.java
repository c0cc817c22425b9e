package dev.logkv.server.storage;

import dev.logkv.server.spi.Write;
import java.util.List;

/**
 * Takes the writes of a command that exceed an {@link Overlay}'s limit, before the round's commit.
 */
public interface Spill {

    /** Returns whether it takes a bucket's writes. */
    boolean accepts(String bucket);

    /**
     * Makes writes visible in the store. They are undone unless the round commits.
     *
     * @param firstNewId no value from this id on existed when the savepoint was opened
     * @throws CommandException if they cannot be stored
     */
    void write(String bucket, List<Write> writes, long firstNewId);

    /** Returns a position for {@link #undoTo}, which is 0 at the start of a round. */
    long position();

    /** Undoes the writes after a position. It does not throw: a failure fails the round. */
    void undoTo(long position);
}
