package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.TreeText;
import dev.logkv.engine.tool.StoredCodecs;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the JSON form of the keys and values of a typed bucket. Thread-safe. */
public final class TypedJson {

    private final StoredCodecs codecs;

    public TypedJson(StoredCodecs codecs) {
        this.codecs = codecs;
    }

    /** Returns a key as JSON. */
    public String key(byte[] key) {
        return text(key, () -> codecs.keys().decode(key));
    }

    /** Returns the value of an entry as JSON. */
    public String value(byte[] key, byte[] value) {
        return text(key, () -> codecs.values().decode(value));
    }

    /**
     * Returns an entry as a JSON object.
     *
     * @param isExport whether to add {@code "merge": false} if the record lacks a component, as one
     *     written by an older program may. An import then restores the record exactly, instead of
     *     keeping the overwritten record's value for that component
     */
    public String entry(byte[] key, byte[] value, @Nullable Instant expiry, boolean isExport) {
        return text(
                key,
                () -> {
                    var entry = new LinkedHashMap<String, Object>();
                    entry.put("key", codecs.keys().decode(key));
                    Runnable onPartial = isExport ? () -> entry.put("merge", false) : () -> {};
                    entry.put("value", codecs.values().decode(value, onPartial));
                    if (expiry != null) {
                        entry.put("expiry", expiry);
                    }
                    return entry;
                });
    }

    private static String text(byte[] key, Supplier<Object> decoded) {
        return decoding(key, () -> TreeText.json(decoded.get()));
    }

    /** Returns a result from the codecs, or fails with a message that names the entry. */
    public static <T> T decoding(byte[] key, Supplier<T> decoded) {
        try {
            return decoded.get();
        } catch (IllegalArgumentException e) {
            throw CommandFailure.unusable(
                    "the entry with the key %s (in hexadecimal) was not written with the bucket's codecs: %s"
                            .formatted(HexFormat.of().formatHex(key), e.getMessage()));
        }
    }
}
