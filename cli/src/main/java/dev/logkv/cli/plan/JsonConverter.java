package dev.logkv.cli.plan;

import static java.util.Objects.requireNonNull;

import dev.logkv.Entry;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.cli.record.BytesName;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.Json;
import dev.logkv.cli.rows.JsonLines;
import dev.logkv.cli.rows.JsonRow;
import dev.logkv.cli.rows.JsonRow.Member;
import dev.logkv.engine.tool.StoredCodecs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON objects.
 *
 * <p>If the user names key members, the key is their joined values, and the value is the whole
 * object. Otherwise each object must be {@code {"key":"...","value":"..."}}, or use hexadecimal
 * members such as {@code key_hex} (see {@link BytesName}); {@code expires} or {@code expiry} sets
 * the entry's expiry, and other members are dropped with a warning.
 *
 * <p>For a typed bucket (a bucket with recorded codecs), {@code key} and {@code value} may be any
 * JSON, and {@code "merge":false} replaces the stored record entirely, instead of keeping the
 * components that the value omits.
 */
final class JsonConverter implements Converter {

    private static final String EXPIRY = "expiry";
    private static final String EXPIRES = "expires";
    private static final String MERGE = "merge";

    /**
     * The maximum number of dropped member names that are kept for the warning. It bounds memory
     * use if every object has different names.
     */
    private static final int DROPPED_NAMES_MAX = 10;

    private static final List<String> KEY_NAMES = BytesName.spellings(BytesName.KEY);
    private static final List<String> VALUE_NAMES = BytesName.spellings(BytesName.VALUE);

    private final Plan plan;
    private final JsonLines rows;
    private final BucketText bucket;
    private final CellParser parser;
    private final MappingNotes notes;

    /** The encoder of typed values, or null if the objects are not split. */
    private final @Nullable TypedRows typed;

    /** How JSON strings are converted: always as typed text, or possibly as raw bytes. */
    private final Source strings;

    private final Set<String> droppedNames = new LinkedHashSet<>();
    private long recordsWithDropped;

    /** The number of existing records that were overwritten with {@code "merge":false}. */
    private long replacedEntirely;

    /** Whether a JSON number or boolean was stored as text, because the bucket has no codecs. */
    private boolean hasLostTypes;

    JsonConverter(
            Plan plan, JsonLines rows, BucketText bucket, CellParser parser, MappingNotes notes) {
        this.plan = plan;
        this.rows = rows;
        this.bucket = bucket;
        this.parser = parser;
        this.notes = notes;
        typed = plan.shape().splitsRows() ? new TypedRows(plan, bucket, parser, notes) : null;
        strings = plan.options().json.isSet() ? Source.TYPED : Source.STRING;
    }

    @Override
    public @Nullable Entry next() throws IOException, BadRecordException {
        JsonRow row = rows.next();
        if (row == null) {
            return null;
        }
        if (plan.shape() == Plan.Shape.PAIR) {
            return pair(row.members());
        }
        byte[] key = key(row.members());
        byte[] value =
                typed == null
                        ? bucket.merged(key, new Field(strings, row.json()))
                        : split(row, key, typed);
        return new Entry(key, value, null);
    }

    private byte[] key(Map<String, Member> members) throws BadRecordException {
        var parts = new ArrayList<String>();
        for (KeyRule.Part part : plan.key().parts()) {
            Member member = members.get(part.column());
            if (member == null || !isUsable(member, false)) {
                throw noKey(part.column(), members);
            }
            var _ = member.bytes(); // refuses an unpaired surrogate
            parts.add(member.text());
        }
        return plan.key()
                .encode(rows, parts, name -> isUnquoted(members.get(name)), bucket, parser);
    }

    private static IllegalArgumentException noKey(String name, Map<String, Member> members) {
        List<String> scalars =
                members.keySet().stream()
                        .filter(each -> isUsable(members.get(each), false))
                        .toList();
        String others =
                scalars.isEmpty()
                        ? ", and no other string or number; an array nested in an object must be extracted into its own file"
                        : "; the members are: " + Excerpt.list(scalars);
        return new IllegalArgumentException("no member '" + name + "' for the key" + others);
    }

    private byte[] split(JsonRow row, byte[] key, TypedRows encoder) {
        var cells = new LinkedHashMap<String, @Nullable Object>();
        for (var member :
                ((Map<?, ?>) Json.tree(new String(row.json(), StandardCharsets.UTF_8)))
                        .entrySet()) {
            cells.put(
                    (String) member.getKey(),
                    member.getValue() instanceof String text
                            ? new TypedRows.Cell(text, !text.equals(plan.options().nullText))
                            : member.getValue());
        }
        encoder.bind(List.copyOf(cells.keySet()));
        return encoder.value(key, cells);
    }

    /** Converts an object that has its own key. Removes the members that it uses from the map. */
    private Entry pair(Map<String, Member> members) throws BadRecordException {
        // Only a typed bucket takes nested objects and arrays.
        boolean takesNested =
                members.values().stream().anyMatch(each -> each.type().isStructStart())
                        && bucket.codecs() != null;
        Predicate<String> has = name -> isUsable(members.get(name), takesNested);
        boolean hasJson =
                isUnquoted(members.get(BytesName.KEY)) || isUnquoted(members.get(BytesName.VALUE));
        boolean hasExpiry = has.test(EXPIRY) && bucket.codecs() != null;
        boolean hasBytes = !has.test(BytesName.KEY) || !has.test(BytesName.VALUE);
        Source source =
                hasJson || hasExpiry ? Source.TYPED : hasBytes ? Source.BESIDE_BYTES : strings;
        // Raw bytes need no codecs, so they can be imported even if the codecs are unreadable.
        StoredCodecs codecs = source == Source.BESIDE_BYTES ? null : bucket.codecs();
        if (codecs != null) {
            rewriteQuotedNumber(members, BytesName.KEY, codecs.keys());
            rewriteQuotedNumber(members, BytesName.VALUE, codecs.values());
        }
        Field keyField = take(KEY_NAMES, members, has, source);
        Field valueField = take(VALUE_NAMES, members, has, source);
        byte[] key = bucket.key(keyField, true);
        Member merge = members.get(MERGE);
        boolean replaces = merge != null && merge.text().equals("false") && bucket.codecs() != null;
        if (replaces) {
            members.remove(MERGE);
            replacedEntirely += bucket.merges(key) ? 1 : 0;
        }
        byte[] value = replaces ? bucket.value(valueField, true) : bucket.merged(key, valueField);
        String time = has.test(EXPIRY) ? EXPIRY : EXPIRES;
        Instant expiry = has.test(time) ? requireNonNull(members.remove(time)).expiry(time) : null;
        hasLostTypes |= hasJson && bucket != BucketText.RAW && bucket.codecs() == null;
        noteDropped(members.keySet());
        return new Entry(key, value, expiry);
    }

    private void rewriteQuotedNumber(
            Map<String, Member> members, String name, StoredCodecs.Type type) {
        Member member = members.get(name);
        if (member != null && member.isString()) {
            members.put(name, new Member(member.type(), parser.number(type, member.text())));
        }
    }

    /**
     * Removes the member that has the key or the value, and returns its content.
     *
     * @param spellings the accepted member names: the name for text, then the names for hexadecimal
     * @param has tests whether a member is present and usable
     */
    private Field take(
            List<String> spellings,
            Map<String, Member> members,
            Predicate<String> has,
            Source source)
            throws BadRecordException {
        String name = spellings.getFirst();
        for (String spelling : spellings) {
            if (has.test(spelling)) {
                Member member = requireNonNull(members.remove(spelling));
                Source ofJson = member.type().isStructStart() ? Source.JSON : Source.CELL;
                return spelling.equals(name)
                        ? new Field(member.isString() ? source : ofJson, member.bytes())
                        : new Field(Source.BYTES, member.hexBytes(spelling));
            }
        }
        if (members.containsKey("op") || members.containsKey("commit")) {
            throw BadRecordException.withoutAdvice(
                    rows.place(),
                    "this line belongs to a batch of operations; use 'logkv write' or 'logkv apply' for this file");
        }
        if (members.containsKey(name)) {
            throw new IllegalArgumentException(
                    "'%s' is null, an object or an array; such JSON needs --key, or a bucket that a program has opened with its codecs"
                            .formatted(name));
        }
        throw new IllegalArgumentException(
                "neither '%s' nor '%s'; other JSON needs --key"
                        .formatted(name, name + BytesName.SNAKE_HEX));
    }

    /** Returns whether a member has a value: a scalar or, on request, an object or an array. */
    private static boolean isUsable(@Nullable Member member, boolean takesNested) {
        return member != null && !member.isNull() && (takesNested || member.type().isScalarValue());
    }

    private static boolean isUnquoted(@Nullable Member member) {
        return member != null && !member.isString();
    }

    private void noteDropped(Set<String> names) {
        recordsWithDropped += names.isEmpty() ? 0 : 1;
        for (String name : names) {
            if (droppedNames.size() < DROPPED_NAMES_MAX) {
                droppedNames.add(name);
            }
        }
    }

    @Override
    public List<String> warnings() {
        var warnings = new ArrayList<>(notes.warnings());
        warnings.addAll(parser.times().countColumns().warnings());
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
                            + " --key stores whole objects, and 'logkv write' sets buckets");
        }
        return warnings;
    }
}
