package dev.logkv.server.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which the server helps a leading {@link Replica} to split its shard. The
 * server calls it during a round (see docs/reference/glossary.md).
 */
public interface Splitting {
    /**
     * The data that remains in a store for slots that a split has moved to another shard. On disk:
     * never reorder.
     */
    enum Leftovers {
        NONE,
        /** Keys and buckets of the moved slots remain, but the store's key counts exclude them. */
        DATA,
        /**
         * Keys and buckets of the moved slots remain, and the store's key counts still include
         * them.
         */
        COUNTED_DATA;

        /**
         * The key in {@link Replica#STATE_BUCKET} under which this state is stored. On disk: never
         * change.
         */
        public static final String KEY = "leftovers";

        @SuppressWarnings("EnumOrdinal") // the order is part of the format
        public byte[] encode() {
            return new byte[] {(byte) ordinal()};
        }

        @SuppressWarnings("EnumOrdinal")
        public static Leftovers decode(byte @Nullable [] stored) {
            return stored == null ? NONE : values()[stored[0]];
        }
    }

    Leftovers leftovers();

    /** Returns the slots that should become a new shard, or null. */
    @Nullable SlotRange wanted();

    /** Cancels the split that {@link #wanted} requests. */
    void abandon(String reason);

    /** Notes that more keys have been counted or deleted, which shows the operator progress. */
    void addProgress(long keys);

    /**
     * Makes the commit of the current round a split. Both shards start from the data before the
     * round. The existing shard then applies the round's writes, and the new shard applies {@code
     * changes}.
     */
    void splitWithRound(SlotRange slots, List<Effects.Changes> changes);
}
