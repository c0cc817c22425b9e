package dev.logkv.engine.tool;

import dev.logkv.LogKV;
import dev.logkv.engine.index.History;
import dev.logkv.engine.index.TypedBuckets;
import dev.logkv.engine.typed.Schema;
import dev.logkv.engine.typed.SchemaCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the entries of a typed bucket by its recorded codecs, without the program's classes. A
 * record becomes a map by component name, and what a custom codec wrote stays bytes. Malformed
 * input causes an {@link IllegalArgumentException}. Thread-safe.
 */
public final class StoredCodecs {

    private final Schema keys;
    private final Schema values;

    private StoredCodecs(History history) {
        this.keys = history.keys();
        this.values = history.values();
    }

    /**
     * Returns the codecs of a bucket, or null if it was never opened as a typed bucket.
     *
     * @throws IllegalStateException if a migration of the bucket is unfinished
     */
    public static @Nullable StoredCodecs of(LogKV db, String bucket) {
        History history = History.read(db.findBucket(TypedBuckets.TYPES), bucket);
        if (history != null && history.isMigrating()) {
            throw new IllegalStateException(
                    "a migration of bucket '%s' is unfinished; let its program open the bucket to finish it"
                            .formatted(bucket));
        }
        return history == null ? null : new StoredCodecs(history);
    }

    public Object decodeKey(byte[] key) {
        return SchemaCodec.decode(keys, key);
    }

    public Object decodeValue(byte[] value) {
        return SchemaCodec.decode(values, value);
    }

    /**
     * Encodes a key from the text of its scalars, in order.
     *
     * @param isPrefix whether the leading components of a composite key suffice
     */
    public byte[] encodeKey(List<String> texts, boolean isPrefix) {
        return SchemaCodec.encodeKey(keys, texts, isPrefix);
    }

    /** Returns whether the keys have components. */
    public boolean isComposite() {
        return keys.isCompositeKey();
    }

    /** Returns the names of the keys' components and of theirs, in order. */
    public List<String> keyNames() {
        return keys.labels().toList();
    }

    /** Returns the description of the keys, for messages. */
    public String keySchema() {
        return keys.toString();
    }
}
