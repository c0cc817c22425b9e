package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.cli.console.KeyText;
import dev.logkv.engine.tool.IndexReader;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys, range bounds and values that a user gives the CLI to the bytes that one bucket
 * stores.
 *
 * <p>A <em>typed</em> bucket has a description of its application's codecs recorded in the store.
 * Input for a typed bucket is parsed and then encoded as those codecs would encode it: with {@code
 * int} keys, the text {@code 5} becomes {@code 80 00 00 05}. Such input is called <em>typed
 * text</em>. <em>Raw</em> input is already in its stored form, and is used unchanged, as is all
 * input for an untyped bucket. The codecs are loaded on first use, so explicitly raw input works
 * even if they are unreadable.
 *
 * <p>Methods throw {@link IllegalArgumentException} for text that does not fit the bucket's types,
 * and {@link Unusable} if the recorded codecs cannot be used. Not thread-safe.
 */
public final class BucketText {

    /**
     * The origin of an input field, which decides whether the field is read as typed text, as raw
     * bytes, or as whichever fits.
     */
    public enum Source {
        /** Raw bytes, such as those decoded from hexadecimal input. They are never parsed. */
        BYTES,
        /** A command-line argument, or a scalar in a batch file. It may be typed text or raw. */
        TEXT,
        /**
         * Text that is known to be typed, as with {@code --json}. Byte arrays in it are written in
         * hexadecimal.
         */
        TYPED,
        /**
         * Typed text that may be a JSON literal. Unlike with {@link #TYPED}, quotes around a value
         * of type string are JSON syntax, not content.
         */
        JSON,
        /**
         * A CSV cell, a CSV row as a JSON object of strings, or a JSON number or boolean. It is
         * parsed leniently: a quoted number is accepted as a number.
         */
        CELL,
        /**
         * A JSON string in an import file. It may be typed text from {@code export --json}, or raw
         * bytes from a plain {@code export}.
         */
        STRING,
        /**
         * A JSON string for an entry's key or value, where the other of the two is given in
         * hexadecimal. Only a raw export writes that mix, so the string may be raw bytes.
         */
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

    /** Thrown if the bucket's recorded codecs are unreadable, or too incomplete to encode text. */
    public static final class Unusable extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private Unusable(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** A converter without codecs, which returns the bytes of every field unchanged. */
    public static final BucketText RAW = new BucketText(null, "", "");

    /** The maximum length of the part of an error message that may quote the user's input. */
    private static final int PROBLEM_CHARS_MAX = 400;

    private static final Pattern HEX_DIGITS = Pattern.compile("(?:\\p{XDigit}{2})++");

    private final @Nullable LogKV db;
    private final String bucket;
    private final String rawForm;
    private @Nullable StoredCodecs codecs;

    /** True once {@link #codecs} needs no more loading, even if it is still null. */
    private boolean isRead;

    private boolean hasCreatedIncomplete;

    /** The top-level components that the incomplete records lack. */
    private final Set<String> lacking = new LinkedHashSet<>();

    /** The components of the last incomplete record, which spare a search for the next one. */
    private @Nullable Set<?> lastGiven;

    /** The key of the last value that omitted components. */
    private byte @Nullable [] lastCompleted;

    /** Looks up the value that a put of a key would overwrite, or null if the key is absent. */
    private Function<byte[], byte @Nullable []> overwritten = this::stored;

    /**
     * Creates a converter for a bucket.
     *
     * @param db the store, or null to treat all input as raw
     * @param rawForm the option that error messages suggest for passing raw bytes, such as {@code
     *     --hex}, or empty if they suggest none
     */
    public BucketText(@Nullable LogKV db, String bucket, String rawForm) {
        this.db = db;
        this.bucket = bucket;
        this.rawForm = rawForm;
    }

    /**
     * Sets the function by which {@link #merged} looks up a key's current value, and returns this
     * converter. By default, the value is read from the bucket.
     */
    public BucketText mergingWith(Function<byte[], byte @Nullable []> lookup) {
        overwritten = lookup;
        return this;
    }

    /** Returns the bucket's recorded codecs, or null if the bucket is untyped. */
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
     * Converts a field to an encoded key.
     *
     * @param isNew true if the key will be written, which requires its enum constants to be
     *     currently declared; false for a lookup, which may name a constant that was removed
     */
    public byte[] key(Field field, boolean isNew) {
        try {
            return convert(field, true, (type, tree) -> type.encode(tree, isNew));
        } catch (IllegalArgumentException e) {
            // The text may be a raw key copied from a scan's output. Without \x escapes, a raw key
            // looks like a typo, so accept it only if the bucket contains that key.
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

    /**
     * Converts a field to an encoded value, without merging it with the stored value.
     *
     * @param isNew whether the value will be written, which requires its enum constants to be
     *     currently declared
     */
    public byte[] value(Field field, boolean isNew) {
        return convert(field, false, (type, tree) -> type.encode(tree, isNew));
    }

    /**
     * Converts a field to the encoded value to put under a key. If the value is a typed record,
     * components that the field omits are copied from the key's current value.
     */
    public byte[] merged(byte[] key, Field field) {
        return convert(field, false, (type, tree) -> type.merge(tree, () -> toComplete(key, tree)));
    }

    /**
     * Encodes a tree as the value to put under a key, like {@link #merged(byte[], Field)}.
     *
     * @param isPartial whether the input omits components, even if the tree has them
     */
    public byte[] merged(byte[] key, Object tree, boolean isPartial) {
        StoredCodecs.Type values = requireNonNull(codecs()).values();
        lastCompleted = isPartial ? key : null;
        try {
            return values.merge(tree, () -> toComplete(key, tree));
        } catch (IllegalStateException e) {
            throw unusable(e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "%s. The values of bucket '%s' have the type %s"
                            .formatted(
                                    Excerpt.of("" + e.getMessage(), PROBLEM_CHARS_MAX),
                                    bucket,
                                    values),
                    e);
        }
    }

    /**
     * Returns the decoded record that a put would overwrite, or null if there is no readable one.
     */
    public @Nullable Map<?, ?> storedRecord(byte[] key) {
        try {
            byte[] stored = overwritten.apply(key);
            StoredCodecs.Type values = requireNonNull(codecs()).values();
            Object value = stored == null ? null : values.decode(stored);
            return value == null || values.isRecord() ? (Map<?, ?>) value : Map.of("_value", value);
        } catch (IllegalArgumentException | LogKVException.Corruption e) {
            return null; // a complete row repairs the entry
        }
    }

    /** Returns whether the last value omitted components. Its key is recognized by identity. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public boolean wasPartial(byte[] key) {
        return key == lastCompleted;
    }

    /**
     * Returns the key's current value, which supplies the components that the input omits. If the
     * key is absent, returns null and notes that the new record stays incomplete.
     */
    private byte @Nullable [] toComplete(byte[] key, Object tree) {
        lastCompleted = key;
        byte[] stored = overwritten.apply(key);
        hasCreatedIncomplete |= stored == null;
        StoredCodecs.Type values = requireNonNull(codecs).values();
        if (stored == null
                && values.isRecord()
                && tree instanceof Map<?, ?> given
                && !given.keySet().equals(lastGiven)) {
            lastGiven = given.keySet();
            var names = new ArrayList<String>();
            values.components().forEach(component -> names.add(component.name()));
            lastGiven.forEach(name -> names.remove(values.currentName(String.valueOf(name))));
            lacking.addAll(names);
        }
        return stored;
    }

    /**
     * Returns whether {@link #merged} has created an incomplete record since the last call: the
     * input omitted components, and the key had no value to copy them from.
     */
    public boolean takeIncomplete() {
        boolean was = hasCreatedIncomplete;
        hasCreatedIncomplete = false;
        return was;
    }

    /**
     * Prints a warning if {@link #takeIncomplete} is true. A partial update of an absent key may
     * mean that the key was mistyped.
     */
    public void warnIfIncomplete(Consumer<String> warnings) {
        if (takeIncomplete()) {
            warnings.accept(
                    "a key had no record, so one was created without the components that the input omits"
                            + (lacking.isEmpty() ? "" : ": " + Excerpt.quoted(lacking)));
        }
    }

    /** Returns whether the bucket has codecs that can be used. */
    public boolean isTyped() {
        try {
            return codecs() != null;
        } catch (Unusable | LogKVException.Corruption e) {
            return false;
        }
    }

    /** Returns whether a key has a record whose components {@link #merged} would keep. */
    public boolean merges(byte[] key) {
        return hasRecords() && overwritten.apply(key) != null;
    }

    /** Returns whether the values are typed records, and their codecs can be used. */
    public boolean hasRecords() {
        return isTyped()
                && List.of("record", "named", "sealed")
                        .contains(requireNonNull(codecs).values().kind());
    }

    /** Returns the value that the bucket has for a key, or null. */
    public byte @Nullable [] stored(byte[] key) {
        return db == null ? null : db.bucket(bucket).get(key);
    }

    /**
     * Returns the range of keys that have the prefix and lie between the bounds. A null argument
     * sets no restriction.
     */
    public Range range(@Nullable Field prefix, @Nullable Field from, @Nullable Field to) {
        byte[] lower = bound(from);
        byte[] upper = bound(to);
        if (lower != null && upper != null && codecs != null && !(isRaw(from) && isRaw(to))) {
            codecs.keys().checkRange(lower, upper);
        }
        return KeyBounds.range(bound(prefix), lower, upper);
    }

    /**
     * Encodes typed text as a range bound or prefix for a secondary index. Returns null if the text
     * is null.
     */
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
     * Returns whether a bound is used as raw bytes, without the key codec. An empty bound stays raw
     * so that later checks can recognize it, since it often comes from an unset shell variable.
     * Binary text stays raw because it comes from a change feed's output, and may be only part of a
     * key.
     */
    private static boolean isRaw(@Nullable Field bound) {
        return bound == null
                || bound.source == Source.BYTES
                || bound.bytes.length == 0
                || (bound.source == Source.TEXT && isBinary(bound.bytes));
    }

    /**
     * Returns whether a stored value equals the expected value. If the bytes differ, a typed value
     * is re-encoded and compared again, because another release of the application may have encoded
     * the same value differently.
     */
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
            // The codec rejects the stored value but accepts the expected value, so they differ.
            return false;
        }
    }

    /**
     * Formats a key as a raw scan prints it. If that text, given as input, would be parsed as a
     * different key, every byte is escaped in hexadecimal instead.
     */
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

    /**
     * Returns whether an import would restore an entry's exact bytes, if the export writes the key
     * and the value as text wherever they are valid UTF-8.
     *
     * @param source how the import will classify that text
     */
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

    /**
     * Returns whether a stored key or value, if printed as text and read back, would silently be
     * converted to different bytes.
     */
    public boolean isMisread(byte[] stored, boolean isKey) {
        try {
            var field = new Field(Source.TEXT, stored);
            return keysForOutput() != null
                    && !Arrays.equals(isKey ? key(field, false) : value(field, false), stored);
        } catch (IllegalArgumentException | Unusable e) {
            // Reading the text back fails with an error, so it is not silently misread.
            return false;
        }
    }

    /**
     * Returns whether the bucket's codecs can decode an entry; true if there are no usable codecs.
     */
    public boolean reads(byte[] key, byte[] value) {
        return keysForOutput() == null
                || codecs == null
                || (codecs.keys().reads(key) && codecs.values().reads(value));
    }

    /**
     * Returns the type of the keys, or null if the bucket is untyped or its codecs are unusable.
     */
    private StoredCodecs.@Nullable Type keysForOutput() {
        try {
            StoredCodecs known = codecs();
            return known == null ? null : known.keys();
        } catch (Unusable | LogKVException.Corruption e) {
            // Treat the bucket as untyped from now on, so that raw output still works.
            isRead = true;
            return null;
        }
    }

    /**
     * Returns the stored form of a field: raw input unchanged, or typed text parsed and passed to
     * {@code encoder}.
     */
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
                    "'%s' does not fit the %s of bucket '%s': %s. Their type is %s%s"
                            .formatted(
                                    Excerpt.of(text),
                                    isKey ? "keys" : "values",
                                    bucket,
                                    Excerpt.of(String.valueOf(e.getMessage()), PROBLEM_CHARS_MAX),
                                    type,
                                    field.source == Source.TEXT || type.reads(field.bytes)
                                            ? rawAdvice()
                                            : ""),
                    e);
        }
    }

    /**
     * Returns the stored form of a field that is recognized as raw input, or null if the field must
     * be parsed as typed text.
     *
     * @throws IllegalArgumentException if the field is ambiguous, or needs the application's custom
     *     codec
     */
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
        // Decode only to validate, because a custom codec may require a fixed length.
        type.decode(field.bytes);
        return field.bytes;
    }

    /** Parses a field as JSON or as a plain scalar, and encodes the result. */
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
            // The field is not valid typed text, but may be stored bytes that a raw export wrote as
            // text. For scalars and composite keys, only BESIDE_BYTES allows this fallback, because
            // a typo of the right length would decode too: any four characters are a valid int.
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

    /**
     * Returns whether bytes are invalid UTF-8, or contain an ASCII control character other than a
     * tab or line break.
     */
    private static boolean isBinary(byte[] bytes) {
        for (byte b : bytes) {
            if (b == 0x7f || (b >= 0 && b < ' ' && b != '\t' && b != '\n' && b != '\r')) {
                return true;
            }
        }
        return !KeyText.isUtf8(bytes);
    }

    private Unusable unusable(RuntimeException cause) {
        return new Unusable(cause.getMessage() + rawAdvice(), cause);
    }

    private String rawAdvice() {
        return rawForm.isEmpty() ? "" : "; for raw bytes, use " + rawForm;
    }

    /**
     * Returns the group of keys that a bound names, such as those of one symbol, or null if it
     * names none.
     */
    public @Nullable Range groupOf(Field bound) {
        StoredCodecs known = isRaw(bound) ? null : codecs();
        if (known == null
                || !known.keys().isCompositeKey()
                || !bound.text().matches("(?s)[\\[{].*")) {
            return null;
        }
        Object tree = Json.tree(bound.text());
        int given = tree instanceof Map<?, ?> named ? named.size() : ((List<?>) tree).size();
        boolean isKey = given == known.keys().components().size();
        byte[] group = known.keys().groupOf(known.keys().encodeBound(tree), isKey);
        return group.length == 0 ? null : Range.prefix(group);
    }
}
