package dev.logkv.cluster.replica;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Objects;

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
        var pieces = new ArrayList<byte[]>();
        for (int number = 0; number < last.number(); number++) {
            pieces.add(Objects.requireNonNull(state.get(key(number)), "a fragment is missing"));
        }
        pieces.add(last.bytes());
        ByteBuffer round =
                ByteBuffer.allocate(pieces.stream().mapToInt(piece -> piece.length).sum());
        pieces.forEach(round::put);
        pieces.clear();
        return (Entry.Round) Entry.decode(round.flip());
    }

    /** Deletes all fragments. An accepted round has either completed them or broken their chain. */
    void clear(Batch batch) {
        if (exist) {
            batch.deleteRange(state, Range.prefix(PREFIX));
            exist = false;
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(PREFIX.length + Integer.BYTES)
                .put(PREFIX)
                .putInt(number)
                .array();
    }
}
