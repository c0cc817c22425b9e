package dev.logkv.cli.feed;

import dev.logkv.Change;
import dev.logkv.FeedPosition;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.cli.record.BytesName;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.KeyBounds;
import dev.logkv.cli.record.TextInput;
import dev.logkv.cli.rows.JsonLines;
import dev.logkv.cli.rows.JsonRow;
import dev.logkv.cli.rows.JsonRow.Member;
import dev.logkv.cli.rows.RowFile;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Reads batches of operations from JSON lines. Not thread-safe.
 *
 * <pre>{@code
 * {"op":"put","bucket":"b","key":"k","value":"v","expires":"2030-12-01T10:15:00Z"}
 * {"op":"delete","bucket":"b","key":"k"}
 * {"op":"deleteRange","bucket":"b","prefix":"p","from":"k","to":"l"}
 * {"op":"deleteRange","bucket":"b","all":true}
 * {"commit":1}
 * {"op":"dropBucket","bucket":"b"}
 * {"op":"clear"}
 * }</pre>
 *
 * <p>A key or value field whose name ends in {@code Hex} or {@code _hex} is hexadecimal instead of
 * text. Without {@code bucket}, an operation applies to the default bucket. Unknown fields are
 * errors, so that a typo is not taken for an omitted option.
 */
public final class BatchReader implements Closeable {

    private final InputStream in;

    private final JsonLines lines;

    /** Whether the next put completes a value begun by "part" lines, so its value is raw bytes. */
    private boolean isAfterPart;

    /** The fields of the current line that have not been consumed yet. */
    private Map<String, Member> fields = new LinkedHashMap<>();

    private Function<String, BucketText> buckets = _ -> BucketText.RAW;

    /** Creates a reader positioned before the first line. */
    public BatchReader(InputStream in) throws IOException {
        this.in = TextInput.of(in, null).utf8();
        lines = new JsonLines(this.in);
    }

    /**
     * Sets the function that returns each bucket's converter from text to stored bytes. By default,
     * text is stored as UTF-8.
     */
    public void convertWith(Function<String, BucketText> buckets) {
        this.buckets = buckets;
    }

    /** Returns the next line that is not empty, or null at the end of the file. */
    public @Nullable BatchLine next() throws IOException, BadRecordException {
        try {
            JsonRow row = lines.next();
            return row == null ? null : parse(row);
        } catch (EOFException | ZipException e) {
            throw BadRecordException.finalAt(place(), RowFile.CUT_OFF);
        } catch (OutOfMemoryError e) {
            throw BadRecordException.outOfMemory(place());
        } catch (IllegalArgumentException | BucketText.Unusable e) {
            throw bad(String.valueOf(e.getMessage()));
        }
    }

    private BatchLine parse(JsonRow row) throws BadRecordException {
        fields = row.members();
        BatchLine line = fields.containsKey("commit") ? takeCommit() : takeOperation();
        if (!fields.isEmpty()) {
            throw bad("unexpected field " + quoted(fields.keySet().iterator().next()));
        }
        return line;
    }

    private BatchLine takeCommit() throws BadRecordException {
        return new BatchLine.Commit(
                takeNumber("commit"),
                takeNumber("after"),
                takeTrue("more"),
                takeText("store"),
                takePosition());
    }

    private @Nullable FeedPosition takePosition() throws BadRecordException {
        String text = takeText("position");
        try {
            return text == null ? null : FeedPosition.parse(text);
        } catch (IllegalArgumentException e) {
            throw bad("'position' is not a position that 'logkv changes' printed");
        }
    }

    /** Consumes a sequence number; returns 0 if it is absent, negative or not an integer. */
    private long takeNumber(String name) throws BadRecordException {
        Member number = fields.remove(name);
        if (number == null) {
            return 0;
        }
        if (!number.type().isNumeric()) {
            throw bad("'" + name + "' is not a number");
        }
        try {
            return Math.max(0, Long.parseLong(number.text()));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private BatchLine takeOperation() throws BadRecordException {
        String operation = takeText("op");
        if (operation == null) {
            throw bad("neither 'op' nor 'commit'");
        }
        if (operation.equals("part")) {
            isAfterPart = true;
            return new BatchLine.Part(needed("value", BucketText.RAW).bytes());
        }
        String bucket = takeBucket();
        return operation.equals("clear")
                ? new BatchLine.Clear(takeTrue("export"))
                : new BatchLine.Operation(takeChange(operation, bucket));
    }

    private Change takeChange(String operation, String bucket) throws BadRecordException {
        BucketText text = buckets.apply(bucket);
        BucketText ofValue = isAfterPart ? BucketText.RAW : text;
        isAfterPart = false;
        return switch (operation) {
            case "put" -> {
                byte[] key = checked(text.key(needed("key", text), true));
                byte[] value = ofValue.merged(key, needed("value", ofValue));
                yield new Change.Put(bucket, key, value, takeExpiry());
            }
            case "delete" ->
                    new Change.Delete(bucket, checked(text.key(needed("key", text), false)));
            case "deleteRange" -> new Change.DeleteRange(bucket, takeRange(text));
            case "dropBucket" -> {
                if (bucket.isEmpty()) {
                    throw bad("the default bucket cannot be dropped; name another one");
                }
                yield new Change.DropBucket(bucket);
            }
            default ->
                    throw bad(
                            "unknown op "
                                    + quoted(operation)
                                    + "; use put, delete, deleteRange, dropBucket or clear");
        };
    }

    private String takeBucket() throws BadRecordException {
        Member name = takeString("bucket");
        int bytes = name == null ? 0 : name.bytes().length;
        if (bytes > LogKV.BUCKET_NAME_BYTES_MAX) {
            throw BadRecordException.overLimit(
                    place(), "bucket name", bytes, LogKV.BUCKET_NAME_BYTES_MAX);
        }
        return name == null ? "" : name.text();
    }

    /** Consumes the bounds. Only "all" may select every key; an empty bound may not. */
    private Range takeRange(BucketText text) throws BadRecordException {
        Field prefix = takeBound("prefix", text);
        Field from = takeBound("from", text);
        Field to = takeBound("to", text);
        boolean isBounded = prefix != null || from != null || to != null;
        boolean isAll = takeTrue("all");
        if (isAll == isBounded) {
            throw bad(
                    isAll
                            ? "'all' cannot be combined with 'prefix', 'from' or 'to'"
                            : "no range: give 'prefix', 'from' or 'to', or \"all\":true");
        }
        Range range = text.range(prefix, from, to);
        if (isBounded && KeyBounds.excludeNothing(range)) {
            throw bad(
                    "this range is the whole bucket; to remove every key of it, use \"all\":true");
        }
        return range;
    }

    /** Consumes a flag, which must be true if present, and returns whether it was present. */
    private boolean takeTrue(String name) throws BadRecordException {
        Member field = fields.remove(name);
        if (field != null && field.type() != JsonToken.VALUE_TRUE) {
            throw bad("'" + name + "' must be true or omitted");
        }
        return field != null;
    }

    private @Nullable Instant takeExpiry() throws BadRecordException {
        Member time = takeString("expires");
        return time == null ? null : time.expiry("expires");
    }

    private @Nullable Field takeBound(String name, BucketText bucket) throws BadRecordException {
        Field bound = take(name, bucket);
        if (bound != null) {
            checked(bound.bytes());
        }
        return bound;
    }

    private byte[] checked(byte[] key) throws BadRecordException {
        BadRecordException.checkKey(lines.place(), key);
        return key;
    }

    /** Consumes a key, bound or value, which for a typed bucket may be any JSON but null. */
    private @Nullable Field take(String name, BucketText bucket) throws BadRecordException {
        Member member = fields.get(name);
        boolean isJson =
                member != null && !member.isString() && !member.isNull() && bucket.codecs() != null;
        String found = null;
        Field field = null;
        for (String spelling : BytesName.spellings(name)) {
            boolean isPlain = spelling.equals(name);
            Member given = isJson && isPlain ? fields.remove(name) : takeString(spelling);
            if (given == null) {
                continue;
            }
            if (found != null) {
                throw bad("both '" + found + "' and '" + spelling + "'");
            }
            found = spelling;
            Source source = given.type().isStructStart() ? Source.JSON : Source.TEXT;
            field =
                    isPlain
                            ? new Field(source, given.bytes())
                            : new Field(Source.BYTES, given.hexBytes(spelling));
        }
        return field;
    }

    private Field needed(String name, BucketText bucket) throws BadRecordException {
        Field field = take(name, bucket);
        if (field == null) {
            throw bad("neither '" + name + "' nor '" + name + BytesName.CAMEL_HEX + "'");
        }
        return field;
    }

    private @Nullable String takeText(String name) throws BadRecordException {
        Member field = takeString(name);
        return field == null ? null : field.text();
    }

    private @Nullable Member takeString(String name) throws BadRecordException {
        Member field = fields.remove(name);
        if (field != null && !field.isString()) {
            throw bad("'" + name + "' is not text");
        }
        return field;
    }

    /** Quotes, shortens and escapes input text for a one-line message. */
    private static String quoted(String text) {
        return "'" + KeyText.show(Excerpt.of(text).getBytes(StandardCharsets.UTF_8), false) + "'";
    }

    private BadRecordException bad(String problem) {
        return BadRecordException.at(place(), problem);
    }

    /** Returns the position of the current line, for messages. */
    public String place() {
        return lines.place();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
