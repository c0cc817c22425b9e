package dev.logkv.engine.typed.bucket;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.KeyCodec;
import dev.logkv.Range;
import dev.logkv.TupleCodec;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.typed.codec.Schema;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The formats of the metadata entries, called <em>rows</em>, in the internal bucket {@value
 * #TYPES}. A typed bucket has one row each for its codecs, its history and its greatest id, and one
 * row per index. These are on-disk formats and must not change.
 */
public final class Rows {

    /** The name of the bucket that holds the rows. It is stored on disk and must not change. */
    public static final String TYPES = ".types";

    /**
     * The name of the bucket that holds all index entries. It is stored on disk and must not
     * change.
     */
    static final String ENTRIES = ".indexes";

    /**
     * The schemas of a bucket's codecs.
     *
     * @param keys the schema of its keys
     * @param values the schema of its values
     */
    public record CodecRow(String keys, String values) {

        /**
         * Returns the schemas without their notes, which are annotations such as an enum's
         * constants.
         */
        CodecRow plain() {
            return new CodecRow(
                    Schema.parse(keys).plain().toString(), Schema.parse(values).plain().toString());
        }

        /**
         * Returns these schemas without their notes (annotations such as an enum's constants), and
         * marked as recorded by a LogKV release that did not support notes.
         */
        CodecRow bare() {
            CodecRow plain = plain();
            return new CodecRow(
                    plain.keys, Schema.parse(plain.values).noted(Schema.BARE, "").toString());
        }

        @Override
        public String toString() {
            return "keys " + keys + " and values " + values;
        }
    }

    /**
     * The metadata of a stored index.
     *
     * @param id the unique prefix of its entries; a rebuild assigns a new id
     * @param keys the schema of its keys, and after a {@code #} the fingerprint of the codecs for
     *     which it is known to be complete
     * @param token the store's index token, if no write has bypassed the index
     * @param next the key of the record at which its build continues, or null if it is built
     */
    @SuppressWarnings("ArrayRecordComponent") // the array's content is never compared
    record IndexRow(
            int id,
            int version,
            boolean isUnique,
            String keys,
            long token,
            byte @Nullable [] next) {

        boolean isBuilt() {
            return next == null;
        }

        boolean hasToken(long current) {
            return token == current && current != Host.NO_TOKEN;
        }

        IndexRow withToken(long other) {
            return new IndexRow(id, version, isUnique, keys, other, next);
        }

        IndexRow withNext(byte @Nullable [] other) {
            return new IndexRow(id, version, isUnique, keys, token, other);
        }

        /** Returns the key prefix of this index's entries. */
        byte[] prefix() {
            return prefixOf(id);
        }

        static byte[] prefixOf(int id) {
            byte[] prefix = new byte[Varint.bytes(id)];
            Varint.write(prefix, 0, id);
            return prefix;
        }
    }

    /**
     * The codec of row keys: a bucket name, and an index name that is empty in all but index rows.
     */
    static final TupleCodec<List<Object>> KEYS =
            KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofString());

    static final Codec<CodecRow> CODECS = Codec.ofRecord(MethodHandles.lookup(), CodecRow.class);
    static final Codec<IndexRow> INDEXES = Codec.ofRecord(MethodHandles.lookup(), IndexRow.class);

    private Rows() {}

    /**
     * Returns the key of a bucket's history row. Its index name is empty, so LogKV release 0.3.1,
     * which knows no histories, ignores the row.
     */
    static byte[] historyKey(String bucket) {
        return key(bucket + "\0history", "");
    }

    /**
     * Returns the fingerprint of an index's codecs: {@code #} and a hash of the value schema, the
     * index key schema and the migration number. It is stored as the suffix of {@link
     * IndexRow#keys}.
     */
    static String fingerprint(String values, Schema terms, int migration) {
        byte[] text = (values + " " + terms).getBytes(StandardCharsets.UTF_8);
        return "#" + HexFormat.of().toHexDigits(KeyHash.of(migration, 0, text));
    }

    static byte[] idKey(String bucket) {
        return key(bucket + "\0id", "");
    }

    static byte[] key(String bucket, String index) {
        return KEYS.prefix(bucket, index);
    }

    /**
     * Returns index rows, keyed by the pair of bucket name and index name.
     *
     * @param bucket one bucket's name, or no argument for all buckets
     */
    static Map<List<Object>, IndexRow> indexes(Bucket types, Object... bucket) {
        var rows = new LinkedHashMap<List<Object>, IndexRow>();
        try (Cursor cursor = types.scan(Range.prefix(KEYS.prefix(bucket)))) {
            while (cursor.next()) {
                List<Object> names = KEYS.decode(cursor.key());
                if (!names.getLast().equals("")) {
                    rows.put(names, INDEXES.decode(cursor.value()));
                }
            }
        }
        return rows;
    }

    /** Returns the rows of one bucket's indexes, by the index's name. */
    static Map<String, IndexRow> indexesOf(Bucket types, String bucket) {
        var rows = new LinkedHashMap<String, IndexRow>();
        indexes(types, bucket).forEach((names, row) -> rows.put((String) names.getLast(), row));
        return rows;
    }

    static byte[] join(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
