package dev.logkv.server.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a leading {@link Replica} needs from the server to split its shard. Rounds call it. */
public interface Splitting {
    /** What a store still has of the slots that its shard has lost. On disk: never reorder. */
    enum Leftovers {
        NONE,
        /** Their keys and buckets, which the counts of keys exclude. */
        DATA,
        /** The same, and the counts include them. */
        COUNTED_DATA;

        /** The key in {@link Replica#STATE_BUCKET}, which rounds update. On disk: never change. */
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

    /** Gives up the wanted split. */
    void abandon(String reason);

    /** Notes that more keys have been counted or deleted, which shows the operator progress. */
    void addProgress(long keys);

    /**
     * Makes the commit of the current round a split. Both shards start from the data before the
     * round. This one gets the round's effects, and the new one the given changes.
     */
    void splitWithRound(SlotRange slots, List<Effects.Changes> changes);
}
