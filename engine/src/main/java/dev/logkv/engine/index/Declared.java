package dev.logkv.engine.index;

import dev.logkv.Codec;
import dev.logkv.DuplicateKey;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TupleCodec;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.index.Rows.IndexRow;
import dev.logkv.engine.typed.Schemas;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An index as a program has declared it for a bucket, and the encoding of its entries. An index key
 * is encoded as a composite key, so that none is a prefix of another; this package calls those
 * bytes a <em>term</em>. Immutable.
 *
 * <pre>
 * unique:     id term      -> the record's key
 * not unique: id term key  -> the length of the record's key, in two bytes
 * </pre>
 */
final class Declared {

    /** The limit of an entry's key without its id, which a rebuild may lengthen. */
    private static final int BYTES_MAX = LogKV.KEY_BYTES_MAX - Varint.BYTES_MAX;

    private final String bucket;
    private final KeyCodec<?> recordKeys;
    private final Codec<Object> values;
    private final Index<Object, Object> index;

    /** Wraps a codec that is not composite; otherwise null. */
    private final @Nullable TupleCodec<List<Object>> single;

    private final String schema;

    /** Whether a decoded value is known to equal the one that was encoded. */
    private final boolean isLossless;

    @SuppressWarnings("unchecked") // the function receives only values of this codec
    <V> Declared(
            String bucket, KeyCodec<?> recordKeys, Codec<V> values, Index<? super V, ?> index) {
        this.bucket = bucket;
        this.recordKeys = recordKeys;
        this.values = (Codec<Object>) values;
        this.index = (Index<Object, Object>) index;
        this.single = index.codec() instanceof TupleCodec ? null : KeyCodec.ofTuple(index.codec());
        this.schema = Schemas.of(single == null ? index.codec() : single).toString();
        this.isLossless = Schemas.isLossless(values);
    }

    Index<Object, Object> index() {
        return index;
    }

    Codec<Object> values() {
        return values;
    }

    String name() {
        return index.name();
    }

    /** Returns whether the function may get a value instead of what its encoding decodes to. */
    boolean acceptsUnstored() {
        return isLossless;
    }

    /** Returns whether a stored index was built for this declaration. */
    boolean matches(IndexRow row) {
        return row.version() == index.version()
                && row.isUnique() == index.isUnique()
                && row.keys().equals(schema);
    }

    /** Returns the row of an index that is still empty. */
    IndexRow newRow(int id, long token) {
        return new IndexRow(id, index.version(), index.isUnique(), schema, token, new byte[0]);
    }

    byte[] term(Object indexKey) {
        return single == null ? index.codec().encode(indexKey) : single.prefix(indexKey);
    }

    /** Returns the distinct terms of a value, in order. */
    List<byte[]> terms(Object value) {
        Collection<?> keys = index.keysOf(value);
        if (keys instanceof List<?> list && list.size() == 1) {
            return List.of(term(list.get(0)));
        }
        var terms = new TreeSet<byte[]>(Arrays::compareUnsigned);
        keys.forEach(key -> terms.add(term(key)));
        return List.copyOf(terms);
    }

    /** Returns whether a value has an index key with the given term. */
    boolean hasKey(Object value, Object indexKey, byte[] term) {
        for (Object key : index.keysOf(value)) {
            if (indexKey.equals(key) || Arrays.equals(term(key), term)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a value has an entry. No term is a prefix of another. */
    boolean hasEntry(Object value, byte[] prefix, byte[] entryKey) {
        for (Object key : index.keysOf(value)) {
            byte[] term = term(key);
            int end = Math.min(prefix.length + term.length, entryKey.length);
            if (Arrays.equals(term, 0, term.length, entryKey, prefix.length, end)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a list of {@link #terms} has a term. */
    static boolean contains(List<byte[]> terms, byte[] term) {
        return terms.size() == 1
                ? Arrays.equals(terms.get(0), term)
                : Collections.binarySearch(terms, term, Arrays::compareUnsigned) >= 0;
    }

    /** Returns whether the key of an entry is short enough. */
    boolean fits(byte[] term, byte[] key) {
        return term.length + (index.isUnique() ? 0 : key.length) <= BYTES_MAX;
    }

    /**
     * Returns the key of an entry. A unique index ignores the key of the record.
     *
     * @throws IllegalArgumentException if it is too long
     */
    byte[] entryKey(byte[] prefix, byte[] term, byte[] key) {
        int keyBytes = index.isUnique() ? 0 : key.length;
        if (!fits(term, key)) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "an entry of %s is %,d bytes; must be at most %,d",
                            this,
                            term.length + keyBytes,
                            BYTES_MAX));
        }
        byte[] entry = Arrays.copyOf(prefix, prefix.length + term.length + keyBytes);
        System.arraycopy(term, 0, entry, prefix.length, term.length);
        System.arraycopy(key, 0, entry, prefix.length + term.length, keyBytes);
        return entry;
    }

    byte[] entryValue(byte[] key) {
        return index.isUnique() ? key : new byte[] {(byte) (key.length >> 8), (byte) key.length};
    }

    /** Returns the key of the record that an entry points to. */
    byte[] recordKey(byte[] entryKey, byte[] entryValue) {
        if (index.isUnique()) {
            return entryValue;
        }
        int keyBytes = ByteBuffer.wrap(entryValue).getChar();
        return Arrays.copyOfRange(entryKey, entryKey.length - keyBytes, entryKey.length);
    }

    DuplicateKey duplicate(byte[] term, byte[] owner, byte[] key) {
        Object indexKey =
                single == null ? index.codec().decode(term) : single.decode(term).getFirst();
        return new DuplicateKey(
                "%s is unique, but the records %s and %s both have the key %s"
                        .formatted(this, show(owner), show(key), text(indexKey)),
                name());
    }

    /** Returns the key of a record as text, for messages. */
    String show(byte[] key) {
        return text(recordKeys.decode(key));
    }

    private static String text(Object key) {
        return key instanceof byte[] bytes ? Arrays.toString(bytes) : "'" + key + "'";
    }

    @Override
    public String toString() {
        return "the index '" + name() + "' of bucket '" + bucket + "'";
    }
}
