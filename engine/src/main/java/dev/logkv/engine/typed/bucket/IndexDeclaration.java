package dev.logkv.engine.typed.bucket;

import dev.logkv.DuplicateKey;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TupleCodec;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import dev.logkv.engine.typed.codec.KeyOrder;
import dev.logkv.engine.typed.codec.Schema;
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
final class IndexDeclaration {

    /**
     * The maximum length of an entry's key, excluding the index id. It leaves room for the longest
     * id, because a rebuild assigns a new id.
     */
    private static final int BYTES_MAX = LogKV.KEY_BYTES_MAX - Varint.BYTES_MAX;

    private final RecordCodecs<?, ?> codecs;
    private final Index<Object, Object> index;

    /**
     * The index's key codec wrapped as a one-part tuple, or null if that codec is already
     * composite.
     */
    private final @Nullable TupleCodec<List<Object>> single;

    private final KeyOrder<Object> order;

    /** The schema of the terms, with which {@link IndexRow#keys} starts. */
    private final String plain;

    /**
     * The schema of the terms followed by the fingerprint (a hash of the schemas and the migration
     * number), as stored in {@link IndexRow#keys}.
     */
    private final String stamp;

    @SuppressWarnings("unchecked") // the function receives only values of these codecs
    <V> IndexDeclaration(RecordCodecs<?, V> codecs, Index<? super V, ?> index) {
        this.codecs = codecs;
        this.index = (Index<Object, Object>) index;
        this.single = index.codec() instanceof TupleCodec ? null : KeyCodec.ofTuple(index.codec());
        KeyCodec<?> terms = single == null ? index.codec() : single;
        this.order = new KeyOrder<>((KeyCodec<Object>) terms);
        Schema schema = order.schema();
        this.plain = schema.plain().toString();
        this.stamp =
                plain + Rows.fingerprint(codecs.valueSchema.toString(), schema, codecs.migration);
    }

    Index<Object, Object> index() {
        return index;
    }

    RecordCodecs<?, ?> codecs() {
        return codecs;
    }

    String name() {
        return index.name();
    }

    /** Returns the order of the terms. */
    KeyOrder<Object> order() {
        return order;
    }

    KeyOrder.Bound bound(Object indexKey) {
        return single == null ? order.atKey(indexKey) : order.atPrefix(indexKey);
    }

    /**
     * Returns whether the index's key codec runs application code, which can change without
     * changing the schema.
     */
    boolean hasFunction() {
        return order.schema().hasFunction();
    }

    /**
     * Returns whether a stored index was built with this declaration's codecs, or was verified
     * against the records with them.
     */
    boolean hasFingerprintOf(IndexRow row) {
        return row.keys().equals(stamp);
    }

    /**
     * Returns a row with the fingerprint of these codecs. An incomplete index, which omits
     * undecodable records, gets no fingerprint, so that each open compares it again.
     */
    IndexRow fingerprinted(IndexRow row, boolean isComplete) {
        return new IndexRow(
                row.id(),
                row.version(),
                row.isUnique(),
                isComplete ? stamp : plain,
                row.token(),
                row.next());
    }

    /**
     * Returns whether a stored index has this definition: the version, uniqueness and key schema.
     */
    boolean matches(IndexRow row) {
        return row.version() == index.version()
                && row.isUnique() == index.isUnique()
                && row.keys().startsWith(plain);
    }

    /** Returns the row of an index that is still empty. */
    IndexRow newRow(int id, long token) {
        return new IndexRow(id, index.version(), index.isUnique(), stamp, token, new byte[0]);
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

    /**
     * Returns whether one of a value's terms occurs in {@code entryKey} at {@code offset}, that is,
     * whether the index entry matches the value.
     */
    boolean hasEntry(Object value, int offset, byte[] entryKey) {
        for (Object key : index.keysOf(value)) {
            byte[] term = term(key);
            int end = Math.min(offset + term.length, entryKey.length);
            if (Arrays.equals(term, 0, term.length, entryKey, offset, end)) {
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
     * @throws IllegalArgumentException if the entry's key would be too long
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
        return recordKey(index.isUnique(), entryKey, entryValue);
    }

    static byte[] recordKey(boolean isUnique, byte[] entryKey, byte[] entryValue) {
        if (isUnique) {
            return entryValue;
        }
        int keyBytes = ByteBuffer.wrap(entryValue).getChar();
        return Arrays.copyOfRange(entryKey, entryKey.length - keyBytes, entryKey.length);
    }

    /**
     * Returns the term of an index entry.
     *
     * @param position the entry's key without the index id
     * @param key the record's key
     */
    byte[] termOf(byte[] position, byte[] key) {
        return Arrays.copyOf(position, position.length - (index.isUnique() ? 0 : key.length));
    }

    DuplicateKey duplicate(byte[] term, byte[] owner, byte[] key) {
        return new DuplicateKey(
                this + " is unique, but " + describeDuplicate(term, owner, key), name());
    }

    /** Names two records and the index key that they share, for messages. */
    String describeDuplicate(byte[] term, byte[] owner, byte[] key) {
        Object indexKey =
                single == null ? index.codec().decode(term) : single.decode(term).getFirst();
        return "the records %s and %s both have the key %s"
                .formatted(codecs.show(owner), codecs.show(key), RecordCodecs.text(indexKey));
    }

    @Override
    public String toString() {
        return "the index '" + name() + "' of bucket '" + codecs.bucket + "'";
    }
}
