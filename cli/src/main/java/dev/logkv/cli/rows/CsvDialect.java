package dev.logkv.cli.rows;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What the quotes, backslashes and line breaks of a table mean.
 *
 * <p>With escapes, the table is the export of a database. PostgreSQL encloses no field in quotes,
 * and MySQL either none or all that have text. Text outside quotes therefore shows that quotes are
 * ordinary characters.
 */
record CsvDialect(Quoting quoting, boolean hasEscapes, RowEnd rowEnd) {

    /** Whether quotes enclose fields. */
    enum Quoting {
        CERTAIN,
        /** They are taken to enclose fields, with a warning. */
        PROBABLE,
        /** They are taken to enclose fields, but a row is refused if they could be text. */
        IN_DOUBT,
        NONE
    }

    /** The line break that ends a row. MySQL does not escape the other line breaks. */
    enum RowEnd {
        LF,
        CRLF,
        ANY
    }

    private static final Pattern ESCAPE_OR_ROW_END = Pattern.compile("(?s)\\\\.|\r?\n");

    /** Matches rows of enclosed text, nulls, numbers and punctuation. The last may be truncated. */
    private static final Pattern ALL_TEXT_ENCLOSED =
            Pattern.compile(
                    "(?s)(?:\"(?:[^\"\\\\]|\\\\.?)*+(?:\"(?!\")|\\z)|\\\\(?:N|\\z)|(?<=\\d)[eE]|[\\p{ASCII}&&[^\\p{Alpha}\"\\\\]])*+");

    /**
     * Chooses the dialect of a table.
     *
     * @param sample the beginning of the table, with one character per byte
     * @param isMarked whether the file has a byte order mark, as a spreadsheet writes
     */
    static CsvDialect of(String sample, char separator, boolean isMarked, ReadOptions options) {
        Quoting quoting = quoting(sample, separator, isMarked, options);
        boolean hasBareBreaks = options.hasEscapes && quoting == Quoting.NONE;
        return new CsvDialect(
                quoting, options.hasEscapes, hasBareBreaks ? rowEnd(sample, options) : RowEnd.ANY);
    }

    private static Quoting quoting(
            String sample, char separator, boolean isMarked, ReadOptions options) {
        if (options.hasQuotes || options.hasNoQuotes) {
            return options.hasQuotes ? Quoting.CERTAIN : Quoting.NONE;
        }
        boolean isCsv = separator == ',' || separator == ';';
        if (options.hasEscapes && hasBareText(sample, options)) {
            // MySQL and PostgreSQL put a backslash before a separator in a cell, and their quotes
            // are text. CSV from other programs may have escapes too, but it quotes such a cell.
            boolean escapesSeparator = sample.replace("\\\\", "").contains("\\" + separator);
            return isCsv && !escapesSeparator ? Quoting.PROBABLE : Quoting.NONE;
        }
        return isCsv || isMarked ? Quoting.CERTAIN : Quoting.IN_DOUBT;
    }

    /** Returns whether the rows have text outside quotes, and no quoted header precedes them. */
    private static boolean hasBareText(String sample, ReadOptions options) {
        if (options.hasNoHeader) {
            return !ALL_TEXT_ENCLOSED.matcher(sample).matches();
        }
        String rows = sample.substring(sample.indexOf('\n') + 1);
        return !sample.startsWith("\"") && !ALL_TEXT_ENCLOSED.matcher(rows).matches();
    }

    /**
     * Finds the row end in the first row, unless a header that was added to the file has another.
     * An escaped line break shows it too, because MySQL escapes the first character of the row end.
     */
    private static RowEnd rowEnd(String sample, ReadOptions options) {
        return ESCAPE_OR_ROW_END
                .matcher(sample)
                .results()
                .map(MatchResult::group)
                .filter(found -> found.endsWith("\n") || found.endsWith("\r"))
                .limit(options.hasNoHeader ? 1 : 2)
                .map(found -> found.contains("\r") ? RowEnd.CRLF : RowEnd.LF)
                .reduce((header, row) -> header == row ? row : RowEnd.ANY)
                .orElse(RowEnd.ANY);
    }

    /**
     * Returns the parser's quote character. To disable quoting, returns a character that the parser
     * never sees.
     */
    char quote() {
        return quoting == Quoting.NONE ? Character.MAX_VALUE : '"';
    }
}
