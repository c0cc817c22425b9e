package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.engine.tool.IndexReader;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys, bounds and values that a user writes to the bytes of one bucket. Text is
 * parsed by the bucket's recorded codecs, or is stored as it is if there are none. The codecs are
 * read on first use, so raw access does not depend on them.
 *
 * <p>Text that does not fit causes an {@link IllegalArgumentException}, and codecs that cannot be
 * used a {@link Unusable}. Not thread-safe.
 */
public final class BucketText {

    /** Where a field comes from. That decides if it could be either typed text or stored bytes. */
    public enum Source {
        /** Stored bytes, as hexadecimal digits give them. */
        BYTES,
        /** An argument, or a string of a batch. */
        TEXT,
        /** Text that is known to be typed, so that bytes in it are hexadecimal. */
        TYPED,
        /** Like {@link #TYPED}, but a string may still have its quotes. */
        JSON,
        /** A cell of a table, a row as a JSON object of strings, or a JSON number. */
        CELL,
        /** A JSON string, which {@code export} may have written with or without {@code --json}. */
        STRING,
        /** A JSON string beside a hexadecimal member, as only a raw export writes it. */
        BESIDE_BYTES;

        private boolean isTyped() {
            return this == TYPED || this == JSON;
        }
    }

    /** A key, bound or value before its conversion. Text is in UTF-8. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Field(Source source, byte[] bytes) {

        public static Field of(Source source, String text) {
            return new Field(source, text.getBytes(UTF_8));
        }

        private String text() {
            return new String(bytes, UTF_8);
        }
    }

    /** The bucket has codecs, but no text can be converted by them. */
    public static final class Unusable extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private Unusable(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** Takes all text as bytes. */
    public static final BucketText RAW = new BucketText(null, "", "");

    /** Limits a message that repeats a part of the input. */
    private static final int PROBLEM_CHARS_MAX = 400;

    private static final Pattern HEX_DIGITS = Pattern.compile("(?:\\p{XDigit}{2})++");

    private final @Nullable LogKV db;
    private final String bucket;
    private final String rawForm;
    private @Nullable StoredCodecs codecs;
    private boolean isRead;
    private boolean hasCreatedIncomplete;
    private Function<byte[], byte @Nullable []> overwritten = this::stored;

    /**
     * Creates the conversion for a bucket.
     *
     * @param rawForm the option that errors suggest for raw bytes
     */
    public BucketText(@Nullable LogKV db, String bucket, String rawForm) {
        this.db = db;
        this.bucket = bucket;
        this.rawForm = rawForm;
    }

    /** Sets the lookup of the values that {@link #merged} reads. The default reads the bucket. */
    public BucketText mergingWith(Function<byte[], byte @Nullable []> lookup) {
        overwritten = lookup;
        return this;
    }

    /** Returns the bucket's recorded codecs, or null. */
    public @Nullable StoredCodecs codecs() {
        if (!isRead && db != null) {
            try {
                codecs = StoredCodecs.of(db, bucket);
            } catch (IllegalStateException | IllegalArgumentException e) {
                throw unusable(e);
            }
            isRead = true;
        }
        return codecs;
    }

    /**
     * Returns a key.
     *
     * @param isNew whether it will be stored. Otherwise it may have a former enum constant
     */
    public byte[] key(Field field, boolean isNew) {
        try {
            return convert(field, true, (type, tree) -> type.encode(tree, isNew));
        } catch (IllegalArgumentException e) {
            // A key that a scan prints without \x differs from a mistake only in that it exists.
            byte[] key = field.source == Source.TEXT ? KeyText.unescape(field.bytes) : null;
            Bucket entries = db == null ? null : db.findBucket(bucket);
            if (key == null
                    || entries == null
                    || entries.read(key, _ -> true) == null
                    || (isNew && codecs != null && !codecs.keys().reads(key))) {
                throw e;
            }
            return key;
        }
    }

    /** Returns a value; see {@link #key}. */
    public byte[] value(Field field, boolean isNew) {
        return convert(field, false, (type, tree) -> type.encode(tree, isNew));
    }

    /** Returns the value to put under a key. A typed record keeps the components that it omits. */
    public byte[] merged(byte[] key, Field field) {
        return convert(field, false, (type, tree) -> type.merge(tree, () -> toComplete(key)));
    }

    /** Returns the stored record from which an incomplete value takes its other components. */
    private byte @Nullable [] toComplete(byte[] key) {
        byte[] stored = overwritten.apply(key);
        hasCreatedIncomplete |= stored == null;
        return stored;
    }

    /** Returns whether {@link #merged} has left a value incomplete since the last call. */
    public boolean takeIncomplete() {
        boolean was = hasCreatedIncomplete;
        hasCreatedIncomplete = false;
        return was;
    }

    /** Warns if {@link #merged} has found no record to complete a value, as for a mistyped key. */
    public void warnIfIncomplete(Streams streams) {
        if (takeIncomplete()) {
            streams.say(
                    "a key had no record, so one was created without the components that the input omits");
        }
    }

    /** Returns whether a key has a record whose components {@link #merged} would keep. */
    boolean merges(byte[] key) {
        return hasRecords() && overwritten.apply(key) != null;
    }

    /** Returns whether the values are typed records, and their codecs can be used. */
    public boolean hasRecords() {
        try {
            StoredCodecs known = codecs();
            return known != null
                    && List.of("record", "named", "sealed").contains(known.values().kind());
        } catch (Unusable | LogKVException.Corruption e) {
            return false; // raw bytes can still be written
        }
    }

    private byte @Nullable [] stored(byte[] key) {
        return db == null ? null : db.bucket(bucket).get(key);
    }

    /** Returns the range of the keys that match all bounds. */
    public Range range(@Nullable Field prefix, @Nullable Field from, @Nullable Field to) {
        byte[] lower = bound(from);
        byte[] upper = bound(to);
        if (lower != null && upper != null && codecs != null && !(isRaw(from) && isRaw(to))) {
            codecs.keys().checkRange(lower, upper);
        }
        return KeyBounds.range(bound(prefix), lower, upper);
    }

    /** Returns a bound of an index, or null for no text. */
    public static byte @Nullable [] indexBound(
            IndexReader index, @Nullable String text, boolean isPrefix) {
        try {
            return text == null
                    ? null
                    : parse(
                            Field.of(Source.TYPED, text),
                            index.keys(),
                            (_, tree) -> isPrefix ? index.prefix(tree) : index.bound(tree));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'%s' does not fit the keys of the index: %s. Their type is %s"
                            .formatted(Excerpt.of(text), e.getMessage(), index.keys()),
                    e);
        }
    }

    private byte @Nullable [] bound(@Nullable Field field) {
        if (field == null) {
            return null;
        }
        return isRaw(field) ? field.bytes : convert(field, true, StoredCodecs.Type::encodeBound);
    }

    /**
     * An empty bound stays empty, so that an unset shell variable is noticed with any codec. A
     * binary one comes from a change feed, and need not be a whole key.
     */
    private static boolean isRaw(@Nullable Field bound) {
        return bound == null
                || bound.source == Source.BYTES
                || bound.bytes.length == 0
                || (bound.source == Source.TEXT && isBinary(bound.bytes));
    }

    /** Returns whether a stored value equals the expected one, whichever release wrote it. */
    public boolean matches(byte @Nullable [] stored, Field expected) {
        byte[] bytes = value(expected, false);
        if (Arrays.equals(stored, bytes)) {
            return true;
        }
        if (stored == null || codecs == null || expected.source == Source.BYTES) {
            return false;
        }
        try {
            return Arrays.equals(
                    codecs.values().encode(codecs.values().decode(stored), false), bytes);
        } catch (IllegalArgumentException | IllegalStateException e) {
            return false; // unlike the expected value, it does not fit the codec
        }
    }

    /** Returns a key as a plain scan prints it, but escaped if that text would mean another key. */
    public String show(byte[] key) {
        String shown = KeyText.show(key, false);
        StoredCodecs.Type type = shown.contains("\\x") ? null : keysForOutput();
        if (type == null || type.kind().equals("string") || !type.reads(key)) {
            return shown;
        }
        try {
            return Arrays.equals(key(Field.of(Source.TEXT, shown), false), key)
                    ? shown
                    : HexFormat.of().withPrefix("\\x").formatHex(key);
        } catch (IllegalArgumentException e) {
            return shown;
        }
    }

    /** Returns whether an import would restore an entry whose UTF-8 parts are written as text. */
    public boolean isImportable(byte[] key, byte[] value, Source source) {
        if (keysForOutput() == null) {
            return true;
        }
        Source ofKey = KeyText.isUtf8(value) ? source : Source.BESIDE_BYTES;
        Source ofValue = KeyText.isUtf8(key) ? source : Source.BESIDE_BYTES;
        try {
            return (!KeyText.isUtf8(key) || Arrays.equals(key(new Field(ofKey, key), true), key))
                    && (!KeyText.isUtf8(value)
                            || Arrays.equals(value(new Field(ofValue, value), true), value));
        } catch (IllegalArgumentException | Unusable e) {
            return false;
        }
    }

    /** Returns whether stored bytes, written as text, would be parsed as another key or value. */
    public boolean isMisread(byte[] stored, boolean isKey) {
        try {
            var field = new Field(Source.TEXT, stored);
            return keysForOutput() != null
                    && !Arrays.equals(isKey ? key(field, false) : value(field, false), stored);
        } catch (IllegalArgumentException | Unusable e) {
            return false; // refused, not misread
        }
    }

    /** Returns whether the bucket's codecs, if it has any, can read an entry. */
    public boolean reads(byte[] key, byte[] value) {
        return keysForOutput() == null
                || codecs == null
                || (codecs.keys().reads(key) && codecs.values().reads(value));
    }

    private StoredCodecs.@Nullable Type keysForOutput() {
        try {
            StoredCodecs known = codecs();
            return known == null ? null : known.keys();
        } catch (Unusable | LogKVException.Corruption e) {
            isRead = true; // raw output goes on without codecs
            return null;
        }
    }

    private byte[] convert(
            Field field, boolean isKey, BiFunction<StoredCodecs.Type, Object, byte[]> encoder) {
        StoredCodecs known = field.source == Source.BYTES ? null : codecs();
        if (known == null) {
            return field.bytes;
        }
        StoredCodecs.Type type = isKey ? known.keys() : known.values();
        try {
            byte[] stored = storedBytes(field, type, isKey);
            return stored != null ? stored : parse(field, type, encoder);
        } catch (IllegalStateException e) {
            throw unusable(e);
        } catch (IllegalArgumentException e) {
            String text =
                    KeyText.show(
                            Arrays.copyOf(
                                    field.bytes, Math.min(field.bytes.length, PROBLEM_CHARS_MAX)),
                            false);
            throw new IllegalArgumentException(
                    "'%s' does not fit the %s of bucket '%s': %s. Their type is %s; for raw bytes, use %s"
                            .formatted(
                                    Excerpt.of(text),
                                    isKey ? "keys" : "values",
                                    bucket,
                                    Excerpt.of(String.valueOf(e.getMessage()), PROBLEM_CHARS_MAX),
                                    type,
                                    rawForm),
                    e);
        }
    }

    /** Returns the bytes of a field that is not typed text, or null. */
    private static byte @Nullable [] storedBytes(
            Field field, StoredCodecs.Type type, boolean isKey) {
        if (type.kind().equals("string") || field.source.isTyped()) {
            return null;
        }
        if (isKey && field.source == Source.TEXT && field.text().contains("\\x")) {
            byte[] printed = KeyText.unescape(field.bytes);
            if (printed != null && type.reads(printed)) {
                return printed;
            }
        }
        boolean isCustom = type.kind().startsWith("custom");
        if (!isCustom && !type.kind().equals("bytes")) {
            return isBinary(field.bytes) && type.reads(field.bytes) ? field.bytes : null;
        }
        if (isCustom && field.source == Source.TEXT && !isBinary(field.bytes)) {
            throw new IllegalArgumentException(
                    "the bucket uses a custom codec, which only its application has");
        }
        if ((field.source == Source.STRING || (field.source == Source.TEXT && isKey))
                && HEX_DIGITS.matcher(field.text()).matches()) {
            throw new IllegalArgumentException(
                    "it could be text or hexadecimal; --json reads it as hexadecimal");
        }
        type.decode(field.bytes); // a custom codec may have a fixed length
        return field.bytes;
    }

    private static byte[] parse(
            Field field,
            StoredCodecs.Type type,
            BiFunction<StoredCodecs.Type, Object, byte[]> encoder) {
        String text = KeyText.utf8(field.bytes);
        if (text == null) {
            throw new IllegalArgumentException("it is not UTF-8 text");
        }
        boolean isText = type.scalarKind().equals("string") || type.scalarKind().equals("char");
        boolean isJson =
                (!isText || field.source == Source.JSON)
                        && text.length() > 1
                        && (type.isCompositeKey() ? "[{" : "[{\"").indexOf(text.charAt(0)) >= 0;
        try {
            Object plain = isText || type.isCompositeKey() ? text : text.strip();
            return encoder.apply(
                    field.source == Source.CELL ? type.lenient() : type,
                    isJson ? Json.tree(text) : plain);
        } catch (IllegalArgumentException e) {
            // A raw export has bytes as text. Any mistake of the right length looks like a scalar.
            boolean mayBeRaw =
                    field.source == Source.BESIDE_BYTES
                            || (!field.source.isTyped()
                                    && !isJson
                                    && type.scalarKind().isEmpty()
                                    && !type.isCompositeKey());
            if (mayBeRaw && type.reads(field.bytes)) {
                return field.bytes;
            }
            throw e;
        }
    }

    private static boolean isBinary(byte[] bytes) {
        for (byte b : bytes) {
            if (b == 0x7f || (b >= 0 && b < ' ' && b != '\t' && b != '\n' && b != '\r')) {
                return true;
            }
        }
        return !KeyText.isUtf8(bytes);
    }

    private Unusable unusable(RuntimeException cause) {
        return new Unusable(cause.getMessage() + "; for raw bytes, use " + rawForm, cause);
    }
}
