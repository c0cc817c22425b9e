package dev.logkv.server.storage;

import dev.logkv.server.spi.Write;
import java.util.List;

/**
 * Writes a command's changes to the store early, if they are too large to buffer in an {@link
 * Overlay} until its {@linkplain dev.logkv.server.lane.Lane round} commits.
 */
public interface Spill {

    /** Returns whether a bucket's writes can be stored early. */
    boolean accepts(String bucket);

    /**
     * Makes writes visible in the store. They are undone unless the round commits.
     *
     * @param firstNewId the lowest id of a value created in the current savepoint. Entries with
     *     this id or a higher id have no old content to restore
     * @throws CommandException if they cannot be stored
     */
    void write(String bucket, List<Write> writes, long firstNewId);

    /** Returns a position for {@link #undoTo}, which is 0 at the start of a round. */
    long position();

    /** Undoes the writes after a position. It does not throw: a failure fails the round. */
    void undoTo(long position);
}
