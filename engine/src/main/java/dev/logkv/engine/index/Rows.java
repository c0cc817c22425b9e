package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.TupleCodec;
import dev.logkv.engine.codec.Varint;
import java.lang.invoke.MethodHandles;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries of the bucket {@value TypedBuckets#TYPES}: one row with the codecs of each typed
 * bucket, and one for each of its indexes. On disk: never change them.
 */
public final class Rows {

    /**
     * The schemas of a bucket's codecs.
     *
     * @param keys the schema of its keys
     * @param values the schema of its values
     */
    public record CodecRow(String keys, String values) {

        @Override
        public String toString() {
            return "keys " + keys + " and values " + values;
        }
    }

    /**
     * A stored index.
     *
     * @param id distinguishes its entries from all others; a rebuild gets a new one
     * @param keys the schema of its keys
     * @param token the store's token, if no write has bypassed the index
     * @param next the key of the record at which its build continues, or null if it is built
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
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

        /** Returns the bytes that the keys of its entries start with. */
        byte[] prefix() {
            byte[] prefix = new byte[Varint.bytes(id)];
            Varint.write(prefix, 0, id);
            return prefix;
        }
    }

    /** The name of a bucket, and that of an index or the empty string. */
    static final TupleCodec<List<Object>> KEYS =
            KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofString());

    static final Codec<CodecRow> CODECS = Codec.ofRecord(MethodHandles.lookup(), CodecRow.class);
    static final Codec<IndexRow> INDEXES = Codec.ofRecord(MethodHandles.lookup(), IndexRow.class);

    private Rows() {}

    /** Initializes this class and the codecs that it uses, which is too slow for the preloader. */
    public static void initialize() {}

    /** Returns the recorded codecs of a bucket, or null if it was never opened as a typed one. */
    public static @Nullable CodecRow codecsOf(LogKV db, String bucket) {
        Bucket types = db.findBucket(TypedBuckets.TYPES);
        byte[] row = types == null ? null : types.get(key(bucket, ""));
        return row == null ? null : CODECS.decode(row);
    }

    static byte[] key(String bucket, String index) {
        return KEYS.prefix(bucket, index);
    }

    /**
     * Returns stored indexes by the names of their bucket and of themselves.
     *
     * @param bucket the name of their bucket, or nothing for all buckets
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
}
