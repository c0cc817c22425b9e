package dev.logkv.cli.record;

import dev.logkv.LogKV;
import dev.logkv.cli.console.Humanize;

/** One record of a file is malformed, or cannot be read for another reason. */
public final class BadRecordException extends Exception {

    private static final long serialVersionUID = 1L;

    private static final String SKIP = "use --skip-bad to skip it";

    private enum Kind {
        SKIPPABLE,
        NOT_TEXT,
        FINAL,
        MEMORY_SHORTAGE
    }

    private final Kind kind;
    private final String advice;

    private BadRecordException(String place, String problem, Kind kind, String advice) {
        super(place + ": " + problem);
        this.kind = kind;
        this.advice = advice;
    }

    /** Returns a failure that can be skipped, because the start of the next record is known. */
    public static BadRecordException at(String place, String problem) {
        return new BadRecordException(place, problem, Kind.SKIPPABLE, SKIP);
    }

    /** Returns a failure after which reading cannot continue. */
    public static BadRecordException finalAt(String place, String problem) {
        return new BadRecordException(place, problem, Kind.FINAL, "");
    }

    /** Returns the failure for a value that does not fit. An ambiguous one cannot be skipped. */
    public static BadRecordException of(String place, IllegalArgumentException cause) {
        String problem = String.valueOf(cause.getMessage());
        return cause instanceof AmbiguousValue ? finalAt(place, problem) : at(place, problem);
    }

    /** Returns a skippable failure whose message already names an option that may fix it. */
    public static BadRecordException withoutAdvice(String place, String problem) {
        return new BadRecordException(place, problem, Kind.SKIPPABLE, "");
    }

    /** Returns a skippable failure for a row with too few fields. */
    public static BadRecordException shortRow(String place, String problem) {
        return new BadRecordException(
                place,
                problem,
                Kind.SKIPPABLE,
                SKIP + ", or --short-rows if rows omit their empty last fields");
    }

    /**
     * Returns a failure for an overlong record. It is not skippable, as the record may never end.
     */
    public static BadRecordException tooLong(String place) {
        return finalAt(
                place,
                "longer than the limit of " + (RecordLimits.TEXT_RECORD_BYTES_MAX >> 20) + " MiB");
    }

    /**
     * Returns a failure for a record that does not fit in the heap. It is not skippable, because
     * the record may be valid.
     */
    public static BadRecordException outOfMemory(String place) {
        return new BadRecordException(
                place,
                "not enough memory to read it with a heap of %s (for a larger one, set for example"
                                .formatted(Humanize.bytes(Runtime.getRuntime().maxMemory()))
                        + " JAVA_TOOL_OPTIONS=-Xmx8g)",
                Kind.MEMORY_SHORTAGE,
                "");
    }

    /**
     * Returns the failure for all input that is not text in the assumed encoding.
     *
     * @param bytes the input, from which the message quotes the invalid part
     */
    public static BadRecordException notText(String place, byte[] bytes) {
        return new BadRecordException(
                place,
                "not valid text: '"
                        + Excerpt.ofInvalid(bytes)
                        + "'. If the file is not UTF-8, convert it, or import it with its --encoding, such as windows-1252 or UTF-16LE. Save a workbook as CSV, and unpack an archive",
                Kind.NOT_TEXT,
                "");
    }

    /** Rejects a key that exceeds the store's limit. */
    public static void checkKey(String place, byte[] key) throws BadRecordException {
        if (key.length > LogKV.KEY_BYTES_MAX) {
            throw overLimit(place, "key", key.length, LogKV.KEY_BYTES_MAX);
        }
    }

    /** Rejects a value that exceeds the store's limit. */
    public static void checkValue(String place, long bytes) throws BadRecordException {
        if (bytes > LogKV.VALUE_BYTES_MAX) {
            throw overLimit(place, "value", bytes, LogKV.VALUE_BYTES_MAX);
        }
    }

    /** Returns a skippable failure for a part of a record that exceeds the store's limit. */
    public static BadRecordException overLimit(String place, String part, long bytes, long limit) {
        return at(
                place,
                "%s is %s bytes; the limit is %s"
                        .formatted(part, Humanize.count(bytes), Humanize.count(limit)));
    }

    /** Returns whether reading cannot continue after this record. */
    public boolean isFinal() {
        return kind != Kind.SKIPPABLE && kind != Kind.NOT_TEXT;
    }

    /**
     * Returns whether the record is not text, which suggests that the whole file has another
     * encoding.
     */
    public boolean isNotText() {
        return kind == Kind.NOT_TEXT;
    }

    /** Returns whether the cause is a lack of heap rather than malformed input. */
    public boolean isMemoryShortage() {
        return kind == Kind.MEMORY_SHORTAGE;
    }

    /** Returns advice for the user, or an empty string. */
    public String advice() {
        return advice;
    }
}
