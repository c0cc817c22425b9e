package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.rows.CsvDialect.Quoting;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Detects quote characters that may be data rather than CSV quoting. Spreadsheets enclose fields in
 * quotes whatever the separator; databases and scripts that write tabs or bars usually do not, so a
 * quote there may be text. Not thread-safe.
 */
final class QuoteCheck {

    /** The separators of CSV. Spreadsheets quote a cell that has one, even in a file with tabs. */
    private static final String CSV_SEPARATORS = ",;";

    private final boolean hasShortRows;

    /** The characters that a field can have only in quotes. With escapes, there are none. */
    private final String special;

    /** The characters for which a spreadsheet quotes a field. */
    private final String quotedBySpreadsheets;

    private final boolean isProbable;
    private boolean isInDoubt;
    private List<String> warnings = List.of();

    QuoteCheck(CsvLayout layout, boolean hasShortRows) {
        this.hasShortRows = hasShortRows;
        CsvDialect dialect = layout.dialect();
        special = dialect.hasEscapes() ? "" : layout.separator() + "\"\r\n";
        quotedBySpreadsheets = dialect.hasEscapes() ? "" : special + CSV_SEPARATORS;
        isInDoubt = dialect.quoting() == Quoting.IN_DOUBT;
        isProbable = dialect.quoting() == Quoting.PROBABLE;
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
        if (!mayBeText() || !row.hasQuotes()) {
            return;
        }
        if (isInDoubt) {
            refuseText(row, place, header);
        }
        if (warnings.isEmpty() && row.hasQuotedTextWithout(special)) {
            warnings =
                    List.of(
                            "the quotes around fields were removed, first in %s; --no-quotes keeps them, and --quotes removes them without this warning"
                                    .formatted(place.get()));
        }
    }

    private void refuseText(CsvRow row, Supplier<String> place, CsvHeader header)
            throws BadRecordException {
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
        if (row.hasQuotedTextWithout(quotedBySpreadsheets)) {
            throw BadRecordException.finalAt(
                    place.get(),
                    "a field is in quotes that it does not need; use --no-quotes if quotes are ordinary text, or --quotes if they enclose fields");
        }
    }

    List<String> warnings() {
        return warnings;
    }

    boolean mayBeText() {
        return isInDoubt || isProbable;
    }

    /**
     * Returns the failure for a bad row, and suggests --no-quotes if quotes may be ordinary text.
     */
    BadRecordException bad(String place, String problem) {
        return mayBeText()
                ? BadRecordException.withoutAdvice(
                        place, problem + "; use --no-quotes if quotes are ordinary text")
                : BadRecordException.at(place, problem);
    }
}
