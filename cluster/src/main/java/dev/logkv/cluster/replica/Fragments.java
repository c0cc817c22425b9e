package dev.logkv.cluster.replica;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;

/**
 * The {@linkplain Entry.Fragment fragments} of an incomplete round. They are in the store, so that
 * a restart or a snapshot can come between two of them. Not thread-safe.
 */
final class Fragments {
    /** On disk: never change. */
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

    /** Returns the round that a last fragment completes. */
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

    /** Deletes all fragments. An accepted round has either completed them or broken their chain. */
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
