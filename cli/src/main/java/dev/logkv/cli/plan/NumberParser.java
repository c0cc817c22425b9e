package dev.logkv.cli.plan;

import static dev.logkv.cli.plan.DecimalMark.COMMA;
import static dev.logkv.cli.plan.DecimalMark.POINT;

import dev.logkv.cli.record.AmbiguousValue;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.rows.CsvRows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the numbers of one file with a decimal point and no grouping. Not thread-safe.
 *
 * <p>Without a {@link DecimalMark} from the user, only numbers in that form are accepted. One such
 * as {@code 1.125} is also how many spreadsheets write 1125, so the file must settle it: by another
 * number such as {@code 24.90}, or for a type with decimals by its {@link Rule}.
 */
final class NumberParser {

    /**
     * What the options and a file's format say about its numbers.
     *
     * @param given the user's choice, or null
     * @param favorsPoint whether programs that write this format usually write a decimal point
     * @param isExport whether the file is an exported table. A spreadsheet keeps its numbers with a
     *     point as text beside the edited numbers, so they do not show the spreadsheet's mark
     * @param columns the indexes of a table's numeric columns, whose cells can show the mark
     */
    record Rule(
            @Nullable DecimalMark given,
            boolean favorsPoint,
            boolean isExport,
            List<Integer> columns) {}

    private final Rule rule;
    private final @Nullable DecimalMark given;
    private final @Nullable CsvRows table;

    /** The mark of the file's first number that has only one reading, or null. */
    private @Nullable DecimalMark shown;

    /** Whether a number with two readings has been accepted without the user's choice. */
    private boolean hasPresumed;

    /**
     * Creates a parser.
     *
     * @param table the file whose following rows may show the mark, or null if it is not a table
     */
    NumberParser(Rule rule, @Nullable CsvRows table) {
        this.rule = rule;
        this.table = table;
        given = rule.given();
    }

    /**
     * Rewrites a number. Text that is no number with either mark stays as it is.
     *
     * @throws IllegalArgumentException if the number needs another mark, or has two readings
     */
    String normalize(String text, boolean isInteger) {
        if (isSettled(text)) {
            return text;
        }
        String withPoint = POINT.read(text);
        String withComma = COMMA.read(text);
        if (withPoint == null && withComma == null) {
            return text;
        }
        if (withPoint != null && withComma != null && !withPoint.equals(withComma)) {
            return choose(text, withPoint, withComma, isInteger);
        }
        String read = given == COMMA ? withComma : withPoint;
        if (given != null && read != null) {
            return read;
        }
        observe(text);
        if (text.equals(withPoint) && (given == null || rule.isExport())) {
            return text;
        }
        throw refusal(text, withPoint == null ? COMMA : POINT);
    }

    /** The fast path: returns whether text is an integer, or has a point that needs no check. */
    private boolean isSettled(String text) {
        int point = -1;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.' && point < 0) {
                point = i;
            } else if ((c < '0' || c > '9') && c != '-') {
                return false;
            }
        }
        if (point < 0 || given != null) {
            return point < 0 || given == POINT;
        }
        return text.length() - point == 4
                ? shown == POINT && hasPresumed
                : shown == POINT || rule.isExport();
    }

    private String choose(String text, String withPoint, String withComma, boolean isInteger) {
        boolean isPlain = text.equals(withPoint);
        if (given == COMMA && rule.isExport() && isPlain && !isInteger) {
            throw new AmbiguousValue(
                    readings(text, withPoint, withComma)
                            + "an export writes a decimal point, so write it as %s or %s"
                                    .formatted(text.replace('.', ','), withComma));
        }
        if (given != null) {
            return given == POINT ? withPoint : withComma;
        }
        boolean isUsual = !isInteger && rule.favorsPoint();
        boolean searches =
                isPlain && shown == null && !rule.isExport() && !(isUsual && hasPresumed);
        if (searches && table != null) {
            table.anyCell(rule.columns(), this::observe);
        }
        if (isPlain && (shown == null ? isUsual : shown == POINT)) {
            hasPresumed = true;
            return text;
        }
        throw new AmbiguousValue(
                readings(text, withPoint, withComma)
                        + "choose with --decimal point or --decimal comma");
    }

    private static String readings(String text, String withPoint, String withComma) {
        return "'%s' could be %s or %s; ".formatted(text, shortest(withPoint), shortest(withComma));
    }

    private static String shortest(String number) {
        return number.replaceFirst("\\.0+$", "");
    }

    /** Notes the mark that a number shows, and returns whether the file's mark is known. */
    private boolean observe(String text) {
        if (shown == null) {
            boolean fitsPoint = POINT.read(text) != null;
            if (fitsPoint != (COMMA.read(text) != null) && !(fitsPoint && rule.isExport())) {
                shown = fitsPoint ? POINT : COMMA;
            }
        }
        return shown != null;
    }

    private IllegalArgumentException refusal(String text, DecimalMark needed) {
        String number = Excerpt.of(text);
        if (given != null) {
            return new IllegalArgumentException(
                    "'%s' is not a number with a decimal %s".formatted(number, given));
        }
        String problem =
                "'%s' has a decimal comma or grouped digits; write it like 1234.5, or use --decimal %s"
                        .formatted(number, needed);
        return hasPresumed && needed == COMMA
                ? new AmbiguousValue(
                        problem + ", since earlier numbers like 1.125 may have been misread")
                : new IllegalArgumentException(problem);
    }
}
