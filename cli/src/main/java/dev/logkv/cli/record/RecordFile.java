package dev.logkv.cli.record;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An open record file whose compression, encoding and format have been detected.
 *
 * @param records the reader, which the caller must close
 * @param key how keys are built
 * @param detected notes on anything unusual that was detected
 */
public record RecordFile(RecordReader records, KeyRule key, List<String> detected) {

    private static final Pattern JSON_ITEMS = Pattern.compile("\\s*\\[\\s*[{\\]]");
    private static final Pattern JSON_OBJECT = Pattern.compile("\\s*\\{\\s*[\"}]");

    /**
     * Detects the format of a file and opens a reader for it.
     *
     * @param path the file name, a hint for the format
     * @param again a second stream over the same file, or null if it can be read only once
     * @throws IllegalArgumentException if the key or the options do not fit the file
     * @throws BadRecordException if the file cannot be read
     */
    public static RecordFile open(
            Path path,
            InputStream in,
            @Nullable InputStream again,
            KeyRule key,
            ReadOptions options)
            throws IOException, BadRecordException {
        RecordFormat told = options.format();
        if (told == RecordFormat.ELIXIR_LOG) {
            return new RecordFile(RecordReaders.create(told, in, key, options), key, List.of());
        }
        if (again != null) {
            BinaryFiles.refuseSst(path);
        }
        Beginning raw = Beginning.of(in);
        try {
            return openText(path, TextInput.open(raw, options.encoding(), again), key, options);
        } catch (BadRecordException | IllegalArgumentException e) {
            String start = new String(raw.bytes(), StandardCharsets.ISO_8859_1);
            if (key.columns().isEmpty()
                    && !options.isOfTable()
                    && LdbRecords.isStartWithoutHex(start)) {
                throw LdbRecords.notHex("line 1");
            }
            throw e;
        }
    }

    private static RecordFile openText(Path path, TextInput text, KeyRule key, ReadOptions options)
            throws IOException, BadRecordException {
        RecordFormat told = options.format();
        var remarks = new ArrayList<>(text.remarks());
        Beginning start = Beginning.of(text);
        byte[] sample = ByteOrderMark.skip(new ByteArrayInputStream(start.bytes())).readAllBytes();
        RecordFormat format = told == null ? find(path, sample, options) : told;
        // A table's reader needs to see the mark.
        boolean isTable = format == RecordFormat.CSV || format == RecordFormat.TSV;
        InputStream in = isTable ? start.all() : ByteOrderMark.skip(start.all());
        if (format != told && format != RecordFormat.ofFile(path)) {
            remarks.add(format.toString());
        }
        return new RecordFile(RecordReaders.create(format, in, key, options), key, remarks);
    }

    /** Describes anything unusual about how the records so far were read. */
    public List<String> remarks() {
        return Stream.concat(detected.stream(), records.remarks().stream()).toList();
    }

    private static RecordFormat find(Path path, byte[] start, ReadOptions options) {
        String text = new String(start, StandardCharsets.ISO_8859_1);
        if (!options.isOfTable() && LdbRecords.isStart(text)) {
            return RecordFormat.LDB;
        }
        if (!options.isOfTable() && MdbRecords.isStart(text)) {
            return RecordFormat.MDB;
        }
        if (JSON_ITEMS.matcher(text).lookingAt()) {
            return RecordFormat.JSON;
        }
        if (JSON_OBJECT.matcher(text).lookingAt()) {
            return isLines(text, RecordFormat.ofFile(path))
                    ? RecordFormat.JSONL
                    : RecordFormat.JSON;
        }
        boolean isJson = path.toString().toLowerCase(Locale.ROOT).endsWith(".json");
        return isJson ? RecordFormat.JSON : RecordFormat.ofFile(path);
    }

    /**
     * Whether the sample is JSON lines: the second line starts another object, or the only line is
     * a complete one. If the file name says JSON lines, the second line may be malformed.
     */
    private static boolean isLines(String text, RecordFormat named) {
        List<String> lines = text.lines().filter(line -> !line.isBlank()).limit(2).toList();
        boolean isFirstWhole = lines.getFirst().stripTrailing().endsWith("}");
        if (lines.size() == 1) {
            return isFirstWhole;
        }
        // Files with CR line endings are read as multi-line objects.
        return text.contains("\n")
                && (lines.getLast().stripLeading().startsWith("{")
                        || (isFirstWhole && named == RecordFormat.JSONL));
    }
}
