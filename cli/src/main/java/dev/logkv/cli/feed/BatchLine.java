package dev.logkv.cli.feed;

import dev.logkv.Change;
import dev.logkv.FeedPosition;
import org.jspecify.annotations.Nullable;

/** One parsed line of a batch file. {@link BatchReader} describes the syntax. */
public sealed interface BatchLine {

    /**
     * An operation. A bucket drop must be alone in its batch, because the store cannot apply it
     * atomically with other operations.
     */
    record Operation(Change change) implements BatchLine {}

    /**
     * A part of a large value. The value continues in any further parts, and ends in the next put.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Part(byte[] bytes) implements BatchLine {}

    /**
     * Removes everything in all buckets. Its batch holds nothing else.
     *
     * @param isExport whether it begins the export of a whole store
     */
    record Clear(boolean isExport) implements BatchLine {}

    /**
     * Ends a batch.
     *
     * @param sequence the sequence number of its last operation in the source store, or 0
     * @param after everything up to this sequence number precedes the batch; 0 if absent
     * @param isContinued whether the next batch continues the same bulk load
     * @param store the ID of the source store of this and later batches, or null if absent
     * @param position the feed position after this batch, or null if absent
     */
    record Commit(
            long sequence,
            long after,
            boolean isContinued,
            @Nullable String store,
            @Nullable FeedPosition position)
            implements BatchLine {

        /** The commit of a batch that does not come from a change feed. */
        public static final Commit PLAIN = new Commit(0, 0, false, null, null);
    }
}
