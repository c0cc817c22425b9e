package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.placement.Extent;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.cluster.raft.LogPosition;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import java.util.UUID;

/**
 * Records how far a store has applied its shard's Raft log. The record is written in the same batch
 * as the entry's changes.
 *
 * @param term the term of the last applied entry, or 0 if there is none
 * @param index the index of the last applied entry, or -1 if there is none
 * @param accepted the index of the last entry that had an {@link Entry.Basis} and was accepted
 *     rather than skipped, or -1
 * @param millis the timestamp of that accepted entry, in epoch milliseconds
 */
public record Applied(
        ShardId shard, Extent extent, long term, long index, long accepted, long millis) {
    /**
     * The form in which the record is saved in the store.
     *
     * @param sequenceMax the highest sequence number that the replica's own writes can have
     *     reached. If the store's is higher, another program has written to it
     */
    public record Stored(Applied applied, long sequenceMax) {
        public byte[] encode() {
            Encoder out =
                    new Encoder()
                            .putUuid(applied.shard.cluster())
                            .putInt(applied.shard.index())
                            .putInt(applied.extent.evenShards())
                            .putLong(applied.term)
                            .putLong(applied.index)
                            .putLong(applied.accepted)
                            .putLong(applied.millis)
                            .putLong(sequenceMax);
            if (applied.extent.evenShards() == 0 || applied.shard.generation() != ShardId.FOUNDED) {
                SlotRange slots = applied.extent.slots();
                out.putInt(applied.shard.generation()).putInt(slots.first()).putInt(slots.last());
            }
            return out.toBytes();
        }

        public static Stored decode(byte[] bytes) {
            var in = new Decoder(bytes, "the bucket " + Replica.STATE_BUCKET);
            UUID cluster = in.getUuid();
            int number = in.getInt();
            int evenShards = in.getInt();
            long term = in.getLong();
            long index = in.getLong();
            long accepted = in.getLong();
            long millis = in.getLong();
            long sequenceMax = in.getLong();
            var shard = new ShardId(cluster, number, in.hasMore() ? in.getInt() : ShardId.FOUNDED);
            Extent extent =
                    evenShards == 0
                            ? new Extent(new SlotRange(in.getInt(), in.getInt()), 0)
                            : Extent.even(number, evenShards);
            return new Stored(
                    new Applied(shard, extent, term, index, accepted, millis), sequenceMax);
        }
    }

    /** Returns the state after an entry that is skipped or has no basis. */
    Applied after(LogEntry entry) {
        return new Applied(shard, extent, entry.term(), entry.index(), accepted, millis);
    }

    /** Returns the state after an accepted entry with a basis. */
    Applied accepting(LogEntry entry, long time) {
        return new Applied(shard, extent, entry.term(), entry.index(), entry.index(), time);
    }

    /**
     * Returns whether an entry was computed from this state, and in the term in which it was
     * logged. Otherwise the entry must be skipped.
     */
    boolean matches(Entry.Basis basis, long logTerm) {
        return basis.term() == logTerm && basis.predecessor() == accepted;
    }

    Applied with(SlotRange slots) {
        return new Applied(shard, extent.with(slots), term, index, accepted, millis);
    }

    /** Returns the initial state of a new Raft group that starts from this store's data. */
    Applied startOf(ShardId group) {
        return new Applied(group, extent, 1, index + 1, index + 1, millis);
    }

    public SlotRange slots() {
        return extent.slots();
    }

    public LogPosition position() {
        return new LogPosition(term, index);
    }
}
