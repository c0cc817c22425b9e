package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Detects quote characters that may be data rather than CSV quoting. Spreadsheets enclose fields in
 * quotes whatever the separator; databases and scripts that write tabs or bars usually do not, so a
 * quote there may be text. Not thread-safe.
 */
final class QuoteCheck {

    private final boolean hasShortRows;
    private boolean isInDoubt;

    /** Creates the check. A byte order mark shows that a spreadsheet has written the file. */
    QuoteCheck(ReadOptions options, char separator, boolean isMarked) {
        hasShortRows = options.hasShortRows;
        isInDoubt =
                !isMarked
                        && !options.hasQuotes
                        && !options.hasNoQuotes
                        && separator != ','
                        && separator != ';';
    }

    /** Inspects the header. A quoted field in it proves that the file uses quoting. */
    void header(CsvRow row) {
        isInDoubt &= !row.hasQuotes();
    }

    /**
     * Inspects a row.
     *
     * @throws BadRecordException if its quotes could be text
     */
    void check(CsvRow row, Supplier<String> place, CsvHeader header) throws BadRecordException {
        if (!isInDoubt || !row.hasQuotes()) {
            return;
        }
        IntPredicate fits =
                fields ->
                        fields == header.required()
                                || fields == header.names().size()
                                || (hasShortRows && fields < header.required());
        if (row.linesWithFields(fits) > 1) {
            throw BadRecordException.finalAt(
                    place.get(),
                    "a quote joins several lines that could each be a row; use --no-quotes if"
                            + " quotes are ordinary text, or --quotes if they enclose fields");
        }
        if (row.hasNeedlessQuotes()) {
            throw BadRecordException.finalAt(
                    place.get(),
                    "a field is in quotes that it does not need; use --no-quotes if quotes are ordinary text, or --quotes if they enclose fields");
        }
    }

    boolean isInDoubt() {
        return isInDoubt;
    }

    /**
     * Returns the failure for a bad row, and suggests --no-quotes if quotes may be ordinary text.
     */
    BadRecordException bad(String place, String problem) {
        return isInDoubt
                ? BadRecordException.withoutAdvice(
                        place, problem + "; use --no-quotes if quotes are ordinary text")
                : BadRecordException.at(place, problem);
    }
}
