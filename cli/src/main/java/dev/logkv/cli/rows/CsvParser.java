package dev.logkv.cli.rows;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of a CSV file. After a quoting error, it restarts the parser on the line
 * after the bad row's first line.
 */
final class CsvParser {

    private final CsvText text;
    private final CsvLayout layout;
    private final CsvRow row;
    private final QuoteCheck quotes;

    /**
     * The parser's iterator, or null if {@link #next} must start a new parser: initially, and after
     * a malformed row.
     */
    private @Nullable CloseableIterator<CsvRow> rows;

    private boolean isPeeked;

    /** The line before the first one that the parser sees. */
    private long lineBefore;

    /** Creates an iterator that starts at the table's first line, after any title lines. */
    CsvParser(CsvText text, CsvLayout layout, QuoteCheck quotes) {
        this.text = text;
        this.layout = layout;
        this.quotes = quotes;
        row = new CsvRow(text, layout);
        lineBefore = layout.linesBefore();
    }

    private CloseableIterator<CsvRow> parse() {
        return CsvReader.builder()
                .fieldSeparator(layout.separator())
                .quoteCharacter(layout.dialect().quote())
                .trimWhitespacesAroundQuotes(layout.isPadded())
                .maxBufferSize(text.fieldBytesMax())
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .allowUnclosedQuote(false)
                .build(row, text)
                .iterator();
    }

    /**
     * Skips blank rows and returns the first non-blank row, or null at the end of the file. The
     * following call of {@link #next} returns the same row again.
     */
    @Nullable CsvRow peek() throws IOException, BadRecordException {
        CsvRow next = next();
        while (next != null && next.isBlank()) {
            next = next();
        }
        isPeeked = next != null;
        return next;
    }

    /** Returns the next row, which is valid until the next call, or null when there is none. */
    @Nullable CsvRow next() throws IOException, BadRecordException {
        if (isPeeked) {
            isPeeked = false;
            return row;
        }
        if (rows == null) {
            text.resumeAfter(lineBefore);
            row.restart();
            rows = parse();
        }
        try {
            return rows.hasNext() ? rows.next() : null;
        } catch (CsvParseException e) {
            rows = null; // frees its buffer
            BadRecordException failure = failure(e);
            lineBefore = line();
            throw failure;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Classifies a parser failure. The parser wraps every exception, so it may not be a syntax
     * error.
     */
    private BadRecordException failure(CsvParseException failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof OutOfMemoryError) {
            return BadRecordException.outOfMemory(
                    text.hasEndOf(line()) ? place() + ", where a quoted field begins" : place());
        }
        if (cause != null && !(cause instanceof CsvParseException)) {
            throw failure;
        }
        if (text.isTooLong()) {
            return text.hasEndOf(line())
                    ? quotes.bad(
                            place(), "a quote is not closed within the length limit of a field")
                    : BadRecordException.tooLong(place());
        }
        return quotes.bad(
                place(),
                text.isAtEnd()
                        ? "a quote is opened and not closed"
                        : "text after a closing quote; a quote inside a field must be doubled");
    }

    /** Returns the position of the current row, for messages. */
    String place() {
        return "line " + line();
    }

    /** Returns the line that the current row begins in. */
    long line() {
        return lineBefore + row.line();
    }
}
