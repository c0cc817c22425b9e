package dev.logkv.cli.rows;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.CountedInput;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.RecordFormat;
import dev.logkv.cli.record.TextInput;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** An open input file whose compression and format have been detected. */
public final class RowFile implements Closeable {

    /** The message for a compressed file that cannot be read to its end. */
    public static final String CUT_OFF =
            "the compressed data is corrupt or truncated, or other data follows it";

    private static final Pattern JSON_ITEMS = Pattern.compile("\\s*\\[\\s*[{\\]]");
    private static final Pattern JSON_OBJECT = Pattern.compile("\\s*\\{\\s*[\"}]");

    /**
     * Matches most binary files, and UTF-16 without a byte order mark, which are often valid UTF-8.
     */
    private static final Pattern ZERO_IN_FIRST_LINE =
            Pattern.compile("[^\\r\\n\\x00]*+[\\r\\n]?\\x00");

    private final InputFile file;
    private final List<String> key;
    private final boolean takesDuplicates;
    private final ReadOptions options;
    private final CountedInput input;
    private final List<String> detected = new ArrayList<>();
    private final Rows<?> rows;

    /** The text, whose decompressor has native memory; null for a binary format. */
    private @Nullable TextInput text;

    /**
     * Opens a file, detects its format and reads its header.
     *
     * @param key the key columns, by which a header is recognized; empty if the rows have their own
     *     keys
     * @param takesDuplicates whether a dump may have several values for a key
     * @throws CommandFailure if the file is unreadable, or the key or the options do not fit it
     */
    public RowFile(
            InputFile file,
            Streams streams,
            List<String> key,
            boolean takesDuplicates,
            ReadOptions options)
            throws IOException {
        this.file = file;
        this.key = key;
        this.takesDuplicates = takesDuplicates;
        this.options = options;
        input = new CountedInput(file.open(streams));

        boolean isOpen = false;
        try {
            rows =
                    options.format == RecordFormat.ELIXIR_LOG
                            ? reader(RecordFormat.ELIXIR_LOG, input)
                            : openText();
            isOpen = true;
        } catch (BadRecordException e) {
            throw CommandFailure.of(e, file + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw CommandFailure.usage(file + ": " + e.getMessage());
        } catch (EOFException | ZipException e) {
            throw CommandFailure.badInput(file + ": " + CUT_OFF);
        } finally {
            if (!isOpen) {
                close();
            }
        }
    }

    public Rows<?> rows() {
        return rows;
    }

    /** Returns how many bytes of the file have been read. */
    public long bytesRead() {
        return input.bytes();
    }

    /** Describes anything unusual about how the rows so far were read. */
    public List<String> remarks() {
        return Stream.concat(detected.stream(), rows.remarks().stream()).toList();
    }

    /** Returns whether the text has a byte order mark, or an encoding was given. */
    public boolean hasDeclaredEncoding() {
        return options.encoding != null || isMarked();
    }

    private boolean isMarked() {
        return text != null && text.isMarked();
    }

    /** Returns the name to use in messages. */
    @Override
    public String toString() {
        return file.toString();
    }

    @Override
    public void close() throws IOException {
        try (input) {
            if (text != null) {
                text.utf8().close();
            }
        }
    }

    private Rows<?> openText() throws IOException, BadRecordException {
        Beginning raw = Beginning.of(input);
        try {
            text = TextInput.of(raw.all(), options.encoding);
            if (text.isCompressed()) {
                detected.add("gzip");
            }
            if (!text.charset().equals(StandardCharsets.UTF_8)) {
                detected.add(text.charset().name());
            }
            Beginning start = Beginning.of(text.utf8());
            checkText(start);
            byte[] sample = start.bytes();
            RecordFormat format =
                    options.format == null ? find(file.path(), sample, options) : options.format;
            if (format != options.format && format != RecordFormat.ofFile(file.path())) {
                detected.add(format.toString());
            }
            return reader(format, start.all());
        } catch (BadRecordException | IllegalArgumentException e) {
            String start = new String(raw.bytes(), StandardCharsets.ISO_8859_1);
            if (key.isEmpty() && !options.isOfTable() && LdbRows.isStartWithoutHex(start)) {
                throw LdbRows.notHex("line 1");
            }
            throw e;
        }
    }

    /**
     * Refuses a binary file, or one in an undeclared encoding, before its bytes are taken for a
     * header.
     */
    private void checkText(Beginning start) throws BadRecordException {
        String sample = new String(start.bytes(), StandardCharsets.ISO_8859_1);
        if (ZERO_IN_FIRST_LINE.matcher(sample).lookingAt()) {
            int lineEnd = Math.max(sample.indexOf('\n'), sample.indexOf(0)) + 1;
            throw BadRecordException.notText("line 1", Arrays.copyOf(start.bytes(), lineEnd));
        }
        int invalid = KeyText.indexOfMalformed(start.bytes(), start.isComplete());
        if (invalid >= 0 && !hasDeclaredEncoding()) {
            throw BadRecordException.notText(
                    "line " + sample.substring(0, invalid + 1).lines().count(), start.bytes());
        }
    }

    /** Creates the reader of a format, after checking that the key and the options apply to it. */
    private Rows<?> reader(RecordFormat format, InputStream in)
            throws IOException, BadRecordException {
        boolean isTable = format == RecordFormat.CSV || format == RecordFormat.TSV;
        boolean isJson = format == RecordFormat.JSON || format == RecordFormat.JSONL;
        if (!isTable && options.isOfTable()) {
            throw new IllegalArgumentException(
                    "--separator, --no-header, --skip-lines, --short-rows, --quotes and --escapes are for tables, and this is "
                            + format);
        }
        if (options.ldbTtl != null
                && format != RecordFormat.LDB
                && format != RecordFormat.LDB_SCAN) {
            throw new IllegalArgumentException(
                    "--ldb-ttl is for the output of RocksDB's ldb, and this is " + format);
        }
        if (!isTable && !isJson && !key.isEmpty()) {
            throw new IllegalArgumentException(
                    "--key cannot be used with --format " + format + ", whose entries have keys");
        }
        return switch (format) {
            case CSV, TSV -> new CsvRows(in, isMarked(), key, options);
            case JSONL -> new JsonLines(in);
            case JSON -> new JsonObjects(in);
            case LDB, LDB_SCAN -> new LdbRows(in, format == RecordFormat.LDB_SCAN, options.ldbTtl);
            case MDB -> new MdbRows(in, takesDuplicates);
            case ELIXIR_LOG -> new ElixirLogRows(in);
        };
    }

    private static RecordFormat find(Path path, byte[] start, ReadOptions options) {
        String text = new String(start, StandardCharsets.ISO_8859_1);
        if (!options.isOfTable() && LdbRows.isStart(text)) {
            return RecordFormat.LDB;
        }
        if (!options.isOfTable() && MdbRows.isStart(text)) {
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
