package dev.logkv.cluster.replica;

import dev.logkv.Range;
import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Write;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** The content of an entry in a shard's Raft log. */
public sealed interface Entry {
    // On disk: never change.
    int ROUND = 1;
    int REWIND = 2;
    int PLACE = 3;
    int BARRIER = 4;
    int FRAGMENT = 5;
    int SPLIT = 6;

    /**
     * The state from which a leader computed an entry. Replicas skip the entry if that state is
     * outdated, because its commands may have read stale data.
     *
     * @param term the leader's term; the entry must be logged in this term
     * @param predecessor the index of the last accepted entry that had a basis; no other entry with
     *     a basis may have been accepted since
     */
    record Basis(long term, long predecessor) {}

    /** The writes of a round: a group of commands that commit together. There may be no writes. */
    record Round(Basis basis, long millis, List<Effects.Changes> changes) implements Entry {
        /** An empty change, which marks a round as {@linkplain Effects#isUpkeep upkeep}. */
        private static final Effects.Changes UPKEEP =
                new Effects.Changes(Replica.STATE_BUCKET, List.of(), List.of());

        static List<Effects.Changes> changesOf(Effects effects) {
            return effects.isUpkeep() && !effects.buckets().isEmpty()
                    ? Stream.concat(effects.buckets().stream(), Stream.of(UPKEEP)).toList()
                    : effects.buckets();
        }

        /** Returns whether no client has asked for the changes, which may be none. */
        static boolean isUpkeep(List<Effects.Changes> changes) {
            return changes.isEmpty() || changes.getLast().equals(UPKEEP);
        }
    }

    /**
     * Part of an encoded round that is too large for one log entry. Each fragment's basis names the
     * previous fragment, and applying the last fragment applies the whole round.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Fragment(Basis basis, int number, boolean isLast, byte[] bytes) implements Entry {}

    /**
     * Splits the shard: the slots from {@code firstSlot} upward go to a new shard. Both shards
     * start from the data before this entry.
     *
     * @param round the writes to this shard
     * @param changes the writes to the new shard
     */
    record Split(Round round, int firstSlot, List<Effects.Changes> changes) implements Entry {}

    /** Sets the shard's time back, after the clocks of most nodes have been set back. */
    record Rewind(Basis basis, long millis) implements Entry {}

    /** Replaces the placement with the next version. Only shard 0 has these. */
    record Place(Placement placement) implements Entry {}

    /** Changes nothing. Its commit proves that the proposer was the leader. */
    record Barrier() implements Entry {}

    default byte[] encode() {
        var out = new Encoder();
        switch (this) {
            case Round round -> put(out.putByte(ROUND), round);
            case Split(Round round, int firstSlot, List<Effects.Changes> changes) ->
                    put(out.putByte(SPLIT), round)
                            .putInt(firstSlot)
                            .putAll(changes, each -> put(out, each));
            case Rewind(Basis basis, long millis) ->
                    put(out.putByte(REWIND), basis).putLong(millis);
            case Place(Placement placement) -> out.putByte(PLACE).putArray(placement.encode());
            case Barrier _ -> out.putByte(BARRIER);
            case Fragment(Basis basis, int number, boolean isLast, byte[] bytes) ->
                    put(out.putByte(FRAGMENT), basis)
                            .putInt(number)
                            .putBoolean(isLast)
                            .putArray(bytes);
        }
        return out.toBytes();
    }

    /** Decodes an entry, or fails if a newer release wrote it. */
    static Entry decode(ByteBuffer bytes) {
        var in = new Decoder(bytes, "an entry of the Raft log");
        int kind = in.getByte();
        return switch (kind) {
            case ROUND -> round(in);
            case SPLIT -> new Split(round(in), in.getInt(), in.getAll(() -> changes(in)));
            case REWIND -> new Rewind(basis(in), in.getLong());
            case PLACE -> new Place(Placement.decode(in.getArray()));
            case BARRIER -> new Barrier();
            case FRAGMENT -> new Fragment(basis(in), in.getInt(), in.getBoolean(), in.getArray());
            default ->
                    throw new IllegalStateException(
                            "a Raft log entry has the unknown kind " + kind);
        };
    }

    private static Encoder put(Encoder out, Round round) {
        return put(out, round.basis())
                .putLong(round.millis())
                .putAll(round.changes(), each -> put(out, each));
    }

    private static Round round(Decoder in) {
        return new Round(basis(in), in.getLong(), in.getAll(() -> changes(in)));
    }

    private static Encoder put(Encoder out, Basis basis) {
        return out.putLong(basis.term()).putLong(basis.predecessor());
    }

    private static Basis basis(Decoder in) {
        return new Basis(in.getLong(), in.getLong());
    }

    private static void put(Encoder out, Effects.Changes changes) {
        out.putString(changes.bucket())
                .putAll(
                        changes.deletedRanges(),
                        range -> out.putArray(range.from()).putArray(range.to()))
                .putAll(changes.writes(), write -> put(out, write));
    }

    private static Effects.Changes changes(Decoder in) {
        return new Effects.Changes(
                in.getString(),
                in.getAll(() -> Range.of(in.getOptionalArray(), in.getOptionalArray())),
                in.getAll(() -> write(in)));
    }

    private static void put(Encoder out, Write write) {
        boolean expires = write.deadline() != Write.NO_DEADLINE;
        out.putArray(write.key()).putArray(write.value()).putBoolean(expires);
        if (expires) {
            out.putLong(write.deadline());
        }
    }

    private static Write write(Decoder in) {
        return new Write(
                in.getArray(),
                in.getOptionalArray(),
                in.getBoolean() ? in.getLong() : Write.NO_DEADLINE,
                0);
    }
}
