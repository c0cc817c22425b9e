package dev.logkv.engine.typed.bucket;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record's bytes, decoded on demand with the codecs that an index was declared with. */
final class RecordValue {
    private final byte[] key;
    private final byte[] bytes;
    private @Nullable RecordCodecs<?, ?> codecs;
    private @Nullable Object decoded;

    RecordValue(byte[] key, byte[] bytes) {
        this.key = key;
        this.bytes = bytes;
    }

    /**
     * Encodes a value. If the codec is lossless, the object is kept, which saves decoding it for
     * the indexes.
     */
    static <V> RecordValue of(RecordCodecs<?, V> codecs, byte[] key, V value) {
        var encoded = new RecordValue(key, codecs.values.encode(value));
        encoded.codecs = codecs;
        encoded.decoded = codecs.isLossless ? value : null;
        return encoded;
    }

    byte[] key() {
        return key;
    }

    byte[] bytes() {
        return bytes;
    }

    /**
     * Returns this record's terms (encoded index keys). The list is empty in the dry run of a
     * migration that drops the record.
     */
    List<byte[]> terms(IndexDeclaration index) {
        Object value = decode(index);
        return value == null ? List.of() : index.terms(value);
    }

    // The cached value is reused only for the same codecs object, because other codecs could decode
    // the bytes to a different class.
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object decode(IndexDeclaration index) {
        if (decoded == null || codecs != index.codecs()) {
            decoded = index.codecs().decodeConverted(key, bytes);
            codecs = index.codecs();
        }
        return decoded;
    }

    /** Returns a warning if the record cannot be decoded for these indexes, otherwise null. */
    @Nullable String problem(List<ActiveIndex> indexes) {
        for (ActiveIndex active : indexes) {
            try {
                decode(active.declared());
            } catch (RuntimeException e) {
                return "%s omits each record that cannot be decoded, such as %s; replace or delete it: %s"
                        .formatted(
                                active.declared(),
                                active.declared().codecs().show(key),
                                e.getMessage());
            }
        }
        return null;
    }

    /**
     * Like {@link #terms}, but an exception names the record's key. Used in scans, where the user
     * could not otherwise tell which record failed.
     */
    List<byte[]> termsOfRecord(IndexDeclaration index) {
        try {
            return terms(index);
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "%s cannot index the record %s: %s"
                            .formatted(index, index.codecs().show(key), e),
                    e);
        }
    }
}
