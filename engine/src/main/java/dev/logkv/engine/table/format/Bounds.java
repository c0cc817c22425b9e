package dev.logkv.engine.table.format;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.ValueReference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The section with the key bounds of a table, and its references to the value log.
 *
 * <pre>
 * bounds    := first place, last place, reference*
 * place     := bucket u32, key bytes u32, key
 * reference := segment u64, count u64, bytes u64      ordered by segment
 * </pre>
 */
public record Bounds(BucketKey first, BucketKey last, List<ValueReference> references) {

    public byte[] encode() {
        byte[] section = new byte[bytes(first) + bytes(last) + references.size() * 3 * Long.BYTES];
        ByteBuffer bytes = wrap(section);
        put(put(bytes, first), last);
        references.forEach(
                each -> bytes.putLong(each.segment()).putLong(each.count()).putLong(each.bytes()));
        return section;
    }

    /** Decodes the section; see {@link Section#decode}. */
    static Bounds decode(ByteBuffer bytes) {
        BucketKey first = place(bytes);
        BucketKey last = place(bytes);
        List<ValueReference> references = new ArrayList<>();
        for (long previous = 0; bytes.hasRemaining(); previous = references.getLast().segment()) {
            var reference = new ValueReference(bytes.getLong(), bytes.getLong(), bytes.getLong());
            if (reference.segment() <= previous || reference.count() < 1 || reference.bytes() < 0) {
                throw new IllegalArgumentException();
            }
            references.add(reference);
        }
        return new Bounds(first, last, references);
    }

    static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    static int bytes(BucketKey place) {
        return 2 * Integer.BYTES + place.key().length;
    }

    static ByteBuffer put(ByteBuffer bytes, BucketKey place) {
        return bytes.putInt(place.bucket()).putInt(place.key().length).put(place.key());
    }

    static BucketKey place(ByteBuffer bytes) {
        int bucket = bytes.getInt();
        int keyBytes = bytes.getInt();
        if (bucket < 0 || keyBytes < 0 || keyBytes > bytes.remaining()) {
            throw new IllegalArgumentException();
        }
        byte[] key = new byte[keyBytes];
        bytes.get(key);
        return new BucketKey(bucket, key);
    }
}
