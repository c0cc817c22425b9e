package dev.logkv.cluster.replica;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;

/**
 * Collects the {@linkplain Entry.Fragment fragments} of a large write until the last one arrives.
 * They are kept in the store, so that they survive a restart and are included in snapshots. Not
 * thread-safe.
 */
final class Fragments {
    /** The key prefix of fragments. On disk: never change. */
    private static final byte[] PREFIX = "fragment".getBytes(StandardCharsets.US_ASCII);

    private final Bucket state;
    private boolean exist;

    Fragments(Bucket state) {
        this.state = state;
        exist = state.get(key(0)) != null;
    }

    void add(Batch batch, Entry.Fragment fragment) {
        batch.put(state, key(fragment.number()), fragment.bytes());
        exist = true;
    }

    /** Joins the stored fragments and the last fragment, and decodes the result. */
    Entry.Round assemble(Entry.Fragment last) {
        int length = last.bytes().length;
        for (int number = 0; number < last.number(); number++) {
            length += read(number, ByteBuffer::remaining);
        }
        ByteBuffer round = ByteBuffer.allocate(length);
        for (int number = 0; number < last.number(); number++) {
            read(number, round::put);
        }
        return (Entry.Round) Entry.decode(round.put(last.bytes()).flip());
    }

    /**
     * Deletes all stored fragments. Called for each accepted round: either it was assembled from
     * them, or it has interrupted their sequence, which can then never complete.
     */
    void clear(Batch batch) {
        if (exist) {
            batch.deleteRange(state, Range.prefix(PREFIX));
            exist = false;
        }
    }

    private <T> T read(int number, Function<ByteBuffer, T> reader) {
        return Objects.requireNonNull(
                state.read(key(number), piece -> reader.apply(piece.asByteBuffer())),
                "a fragment is missing");
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(PREFIX.length + Integer.BYTES)
                .put(PREFIX)
                .putInt(number)
                .array();
    }
}
