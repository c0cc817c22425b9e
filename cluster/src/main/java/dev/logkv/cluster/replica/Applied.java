package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.cluster.raft.LogPosition;
import dev.logkv.server.spi.Replica;

/**
 * How far a store has applied its shard's log. It is written in the same batch as the changes.
 *
 * @param term of the last entry; 0 if there is none
 * @param index of the last entry; -1 if there is none
 * @param accepted the index of the last entry with a basis that was not skipped, or -1
 * @param millis the time of that entry
 */
public record Applied(ShardId shard, long term, long index, long accepted, long millis) {
    /**
     * The stored form.
     *
     * @param sequenceMax the store's sequence number is higher only if something else has written
     */
    public record Stored(Applied applied, long sequenceMax) {
        public byte[] encode() {
            return new Encoder()
                    .putUuid(applied.shard.cluster())
                    .putInt(applied.shard.index())
                    .putInt(applied.shard.count())
                    .putLong(applied.term)
                    .putLong(applied.index)
                    .putLong(applied.accepted)
                    .putLong(applied.millis)
                    .putLong(sequenceMax)
                    .toBytes();
        }

        public static Stored decode(byte[] bytes) {
            var in = new Decoder(bytes, "the bucket " + Replica.STATE_BUCKET);
            var shard = new ShardId(in.getUuid(), in.getInt(), in.getInt());
            return new Stored(
                    new Applied(shard, in.getLong(), in.getLong(), in.getLong(), in.getLong()),
                    in.getLong());
        }
    }

    /** Returns the state after an entry that is skipped or has no basis. */
    Applied after(LogEntry entry) {
        return new Applied(shard, entry.term(), entry.index(), accepted, millis);
    }

    /** Returns the state after an accepted entry with a basis. */
    Applied accepting(LogEntry entry, long time) {
        return new Applied(shard, entry.term(), entry.index(), entry.index(), time);
    }

    /** Returns whether an entry that is logged in a term was computed on this state. */
    boolean matches(Entry.Basis basis, long logTerm) {
        return basis.term() == logTerm && basis.predecessor() == accepted;
    }

    public LogPosition position() {
        return new LogPosition(term, index);
    }
}
