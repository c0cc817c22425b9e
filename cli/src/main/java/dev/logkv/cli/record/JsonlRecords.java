package dev.logkv.cli.record;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.engine.tool.StoredCodecs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Reads records from UTF-8 JSON objects: one per line, array elements, or multi-line objects.
 *
 * <p>If the user names key members, the key is their joined values, and the value is the whole
 * object. Otherwise each object must be {@code {"key":"...","value":"..."}}, or use hexadecimal
 * members such as {@code key_hex} (see {@link BytesName}); other members are dropped with a
 * warning.
 *
 * <p>For a typed bucket (a bucket with recorded codecs), {@code key} and {@code value} may be any
 * JSON, and two more members are read. {@code expiry} sets the entry's expiry. {@code
 * "merge":false} replaces the stored record entirely, instead of keeping the components that the
 * value omits.
 */
public final class JsonlRecords implements RecordReader {

    static final String KEY = "key";
    static final String VALUE = "value";
    private static final String EXPIRY = "expiry";
    private static final String MERGE = "merge";

    /**
     * The maximum number of dropped member names that are kept for the warning. It bounds memory
     * use if every object has different names.
     */
    private static final int DROPPED_NAMES_MAX = 10;

    private static final List<String> KEY_NAMES = BytesName.spellings(KEY);
    private static final List<String> VALUE_NAMES = BytesName.spellings(VALUE);

    /**
     * The names of the current object's members that have not been consumed yet. Names left over
     * after the record is read are reported as dropped.
     */
    private final Set<String> unused = new LinkedHashSet<>();

    private final Set<String> droppedNames = new LinkedHashSet<>();
    private long recordsWithDropped;

    /** The number of existing records that were overwritten with {@code "merge":false}. */
    private long replacedEntirely;

    private final JsonLines lines;
    private final KeyRule rule;
    private BucketText text = BucketText.RAW;
    private CellParser cells;

    /** Encodes whole objects for a typed bucket; null if they are stored as they are. */
    private @Nullable TypedRows typed;

    /** How JSON strings are converted: always as typed text, or possibly as raw bytes. */
    private Source strings = Source.STRING;

    /** The members of the current object that are not strings. */
    private final Set<String> unquoted = new HashSet<>();

    /** Whether a JSON number or boolean was stored as text, because the bucket has no codecs. */
    private boolean hasLostTypes;

    private @Nullable Instant expiry;
    private byte[] key = {};
    private byte[] value = {};

    /** Creates a reader for one object per line, which builds keys from the named members. */
    JsonlRecords(InputStream in, List<String> keyMembers) throws IOException {
        this(in, KeyRule.of(keyMembers), true);
    }

    /**
     * Creates a reader that is positioned before the first object.
     *
     * @param rule how keys are built
     * @param isLines whether each line holds one object, which lets reading continue after a
     *     malformed line
     */
    public JsonlRecords(InputStream in, KeyRule rule, boolean isLines) throws IOException {
        lines = isLines ? new JsonLines(in) : new JsonObjects(in);
        this.rule = rule;
        cells = parser(CellOptions.NONE);
    }

    private CellParser parser(CellOptions options) {
        return new CellParser(options, NumberParser.Origin.JSON, LaterValues.NONE);
    }

    @Override
    public boolean next() throws IOException, BadRecordException {
        if (!lines.next()) {
            return false;
        }
        Map<String, String> members = members();
        try {
            if (rule.columns().isEmpty()) {
                readPair(members);
            } else {
                key =
                        rule.convert(
                                lines::place, keyParts(members), unquoted::contains, text, cells);
                value =
                        typed == null
                                ? text.merged(key, new Field(strings, lines.line()))
                                : typedValue(typed);
            }
        } catch (IllegalArgumentException e) {
            throw BadRecordException.of(place(), e);
        }
        return true;
    }

    @Override
    public boolean convertWith(BucketText text, CellOptions options, boolean isJson) {
        this.text = text;
        cells = parser(options);
        strings = isJson ? Source.TYPED : Source.STRING;
        StoredCodecs codecs = rule.columns().isEmpty() ? null : text.codecs();
        typed =
                codecs != null && TypedRows.splits(codecs, List.of())
                        ? new TypedRows(text, codecs, cells, false, false)
                        : null;
        return typed != null;
    }

    private byte[] typedValue(TypedRows rows) {
        var row = new LinkedHashMap<String, @Nullable Object>();
        ((Map<?, ?>) Json.tree(new String(lines.line(), StandardCharsets.UTF_8)))
                .forEach(
                        (name, member) ->
                                row.put(
                                        (String) name,
                                        member instanceof String string
                                                ? new TypedRows.Cell(
                                                        string,
                                                        !string.equals(cells.options().nullText()))
                                                : member));
        rows.bind(List.copyOf(row.keySet()), rule.columns());
        return rows.value(key, row);
    }

    private void rewriteQuotedNumber(
            Map<String, String> members, String name, StoredCodecs.Type type) {
        if (!unquoted.contains(name)) {
            members.computeIfPresent(name, (_, cell) -> cells.number(type, cell));
        }
    }

    private void readPair(Map<String, String> members) throws BadRecordException {
        boolean hasJson = unquoted.contains(KEY) || unquoted.contains(VALUE);
        boolean hasExpiry = members.containsKey(EXPIRY) && text.codecs() != null;
        boolean hasBytes = !members.containsKey(KEY) || !members.containsKey(VALUE);
        Source source =
                hasJson || hasExpiry ? Source.TYPED : hasBytes ? Source.BESIDE_BYTES : strings;
        // Raw bytes need no codecs, so they can be imported even if the codecs are unreadable.
        StoredCodecs codecs = source == Source.BESIDE_BYTES ? null : text.codecs();
        if (codecs != null) {
            rewriteQuotedNumber(members, KEY, codecs.keys());
            rewriteQuotedNumber(members, VALUE, codecs.values());
        }
        Field keyField = take(KEY_NAMES, members, source);
        Field valueField = take(VALUE_NAMES, members, source);
        key = text.key(keyField, true);
        if ("false".equals(members.get(MERGE)) && text.codecs() != null) {
            unused.remove(MERGE);
            replacedEntirely += text.merges(key) ? 1 : 0;
            value = text.value(valueField, true);
        } else {
            value = text.merged(key, valueField);
        }
        expiry = hasExpiry ? lines.expiry(EXPIRY, members.getOrDefault(EXPIRY, "")) : null;
        if (hasExpiry) {
            unused.remove(EXPIRY);
        }
        hasLostTypes |= hasJson && text != BucketText.RAW && text.codecs() == null;
        noteDropped();
    }

    /**
     * Returns the text of the current object's non-null scalar members, by name. Nested objects and
     * arrays are included, as JSON, only when reading key-value pairs for a typed bucket.
     */
    private Map<String, String> members() throws BadRecordException {
        var members = new LinkedHashMap<String, String>();
        boolean isPair = rule.columns().isEmpty();
        unused.clear();
        unquoted.clear();
        lines.members(
                (name, type, content) -> {
                    if (isPair) {
                        unused.add(name);
                    }
                    if (type != JsonToken.VALUE_STRING) {
                        unquoted.add(name);
                    }
                    if (type.isScalarValue()
                            ? type != JsonToken.VALUE_NULL
                            : isPair && text.codecs() != null) {
                        members.put(name, content);
                    }
                });
        return members;
    }

    private List<String> keyParts(Map<String, String> members) throws BadRecordException {
        var parts = new ArrayList<String>();
        for (String name : rule.columns()) {
            String part = members.get(name);
            if (part == null && members.isEmpty()) {
                throw lines.bad(
                        "no member '%s' for the key, and no other string or number; an array nested in"
                                        .formatted(name)
                                + " an object must be extracted into its own file");
            }
            if (part == null) {
                throw lines.bad(
                        "no member '%s' for the key; the members are: %s"
                                .formatted(name, Excerpt.list(members.keySet())));
            }
            var _ = lines.bytes(part); // refuses an unpaired surrogate
            parts.add(part);
        }
        return parts;
    }

    /**
     * Returns the key or the value of the current object, and marks its member as used.
     *
     * @param spellings the accepted member names: the name for text, then the names for hexadecimal
     */
    private Field take(List<String> spellings, Map<String, String> members, Source source)
            throws BadRecordException {
        String name = spellings.getFirst();
        for (String spelling : spellings) {
            String content = members.get(spelling);
            if (content != null) {
                unused.remove(spelling);
                Source ofJson =
                        content.startsWith("[") || content.startsWith("{")
                                ? Source.JSON
                                : Source.CELL;
                return spelling.equals(name)
                        ? new Field(unquoted.contains(name) ? ofJson : source, lines.bytes(content))
                        : new Field(Source.BYTES, lines.hexBytes(spelling, content));
            }
        }
        if (unused.contains("op") || unused.contains("commit")) {
            throw BadRecordException.withoutAdvice(
                    place(),
                    "this line belongs to a batch of operations; use 'logkv write' or 'logkv apply' for this file");
        }
        throw lines.bad(
                unused.contains(name)
                        ? "'"
                                + name
                                + "' is null, an object or an array; such JSON needs --key, or a bucket that a program has opened with its codecs"
                        : "neither '"
                                + name
                                + "' nor '"
                                + name
                                + BytesName.SNAKE_HEX
                                + "'; other JSON needs --key");
    }

    private void noteDropped() {
        recordsWithDropped += unused.isEmpty() ? 0 : 1;
        for (String name : unused) {
            if (droppedNames.size() < DROPPED_NAMES_MAX) {
                droppedNames.add(name);
            }
        }
    }

    @Override
    public List<String> mapping() {
        return typed == null ? cells.remarks() : typed.mapping();
    }

    @Override
    public List<String> warnings() {
        var warnings = new ArrayList<String>(typed == null ? List.of() : typed.warnings());
        warnings.addAll(cells.warnings());
        if (replacedEntirely > 0) {
            warnings.add(
                    "lines with \"merge\":false replaced their records entirely, without keeping omitted components (such lines: %s)"
                            .formatted(Humanize.count(replacedEntirely)));
        }
        if (hasLostTypes) {
            warnings.add(
                    "numbers and booleans were stored as text, because the bucket has no recorded codecs; before importing the output of 'export --json', open the bucket with its program");
        }
        if (recordsWithDropped > 0) {
            warnings.add(
                    "%s records have members besides key and value, which were not imported: %s%s;"
                                    .formatted(
                                            Humanize.count(recordsWithDropped),
                                            Excerpt.list(droppedNames),
                                            droppedNames.size() < DROPPED_NAMES_MAX ? "" : ", ...")
                            + " --key stores whole objects, and 'logkv write' sets buckets and expiry");
        }
        return warnings;
    }

    @Override
    public @Nullable Instant expiry() {
        return expiry;
    }

    @Override
    public String place() {
        return lines.place();
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        return value;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
