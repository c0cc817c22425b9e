package dev.logkv.cli.record;

import java.nio.charset.Charset;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The user's options for reading a file. Anything unspecified is detected.
 *
 * @param format the file format, or null
 * @param encoding the text encoding, or null
 * @param separator the field separator of a table, or null
 * @param hasHeader whether a table has a header
 * @param linesToSkip the number of lines before the table
 * @param quotes what a quote at the start of a field means
 * @param hasShortRows whether a row may omit its last fields, which are then empty
 * @param hasDuplicateRule whether the user has chosen how to handle duplicate keys
 * @param ldbTtl the TTL of the dumped RocksDB database: zero if unlimited, null if its values have
 *     no write times
 */
public record ReadOptions(
        @Nullable RecordFormat format,
        @Nullable Charset encoding,
        @Nullable Character separator,
        boolean hasHeader,
        int linesToSkip,
        Quotes quotes,
        boolean hasShortRows,
        boolean hasDuplicateRule,
        @Nullable Duration ldbTtl) {

    /** What a quote at the start of a field means. */
    public enum Quotes {
        /** Not specified: read as {@link #ENCLOSE}, and checked by {@link QuoteCheck}. */
        UNKNOWN,
        /** It encloses the field, as in RFC 4180. */
        ENCLOSE,
        /** It is an ordinary character. */
        TEXT
    }

    /** No options: everything is detected. */
    public static final ReadOptions NONE =
            new ReadOptions(null, null, null, true, 0, Quotes.UNKNOWN, false, false, null);

    /** Whether any option is set that applies only to tables. */
    boolean isOfTable() {
        return separator != null
                || !hasHeader
                || linesToSkip > 0
                || quotes != Quotes.UNKNOWN
                || hasShortRows;
    }

    /**
     * Returns the parser's quote character. To disable quoting, returns a character that never
     * occurs, since the parser sees only characters below 256.
     */
    char quote() {
        return quotes == Quotes.TEXT ? Character.MAX_VALUE : '"';
    }

    /** Returns these options with tab as the default separator. */
    ReadOptions withTabs() {
        return separator == null
                ? new ReadOptions(
                        format,
                        encoding,
                        '\t',
                        hasHeader,
                        linesToSkip,
                        quotes,
                        hasShortRows,
                        hasDuplicateRule,
                        ldbTtl)
                : this;
    }
}
