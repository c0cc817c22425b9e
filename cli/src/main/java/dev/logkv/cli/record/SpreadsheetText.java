package dev.logkv.cli.record;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps spreadsheets from turning the text of a CSV field into a formula, a date or another number.
 *
 * <p>CSV quotes do not prevent that, and a leading apostrophe or tab becomes part of the cell. So
 * such text is written as a formula of string constants, {@code ="007"}, whose value is the text.
 */
public final class SpreadsheetText {

    /** Excel's limit for a string constant in a formula, in UTF-16 units. */
    private static final int CONSTANT_CHARS_MAX = 255;

    /** Excel's limit for a formula, in UTF-16 units. */
    private static final int FORMULA_CHARS_MAX = 8_192;

    /** Spreadsheets round numbers to this many significant digits. */
    private static final int DIGITS_MAX = 15;

    private static final String FORMULA_STARTS = "=+-@\t\r";

    /** From 12 digits on, Excel displays and saves an integer with an exponent. */
    private static final Pattern PLAIN_NUMBER =
            Pattern.compile("-?(0|[1-9][0-9]{0,10})(\\.[0-9]+)?");

    /**
     * Matches the numbers that LibreOffice changes when it saves a file: a negative zero, and a
     * number with over 20 decimal places.
     */
    private static final Pattern CHANGED_NUMBER = Pattern.compile("-[0.]+|.*\\.\\d{21,}");

    private static final Pattern THREE_DECIMALS = Pattern.compile("-?[0-9]+\\.[0-9]{3}");

    private static final Pattern NEGATIVE_NUMBER_OR_DASH =
            Pattern.compile("-[0-9.,]*+([eE][-+]?[0-9]++)?%?");

    /**
     * Matches the start of text that a spreadsheet would convert in some locale. Any word before a
     * number may be a month, a weekday or a currency there. A false match only protects text
     * needlessly.
     */
    private static final Pattern CONVERTED =
            Pattern.compile(
                    """
                    [\\t\\r] | [\\s\\p{Z}]*+ (
                        [-=+@'\\#\\uff1d\\uff0b\\uff0d\\uff20\\u2212]   # formulas, signs, error values
                      | [\\p{Sc}(.,%\\s\\p{Z}]*+ \\p{Nd}               # numbers, dates, times
                      | (?![^@]*+@) ([\\p{L}\\p{M}\\p{Sc}]++ [-./,\\s\\p{Z}]*+){1,3}
                        \\p{Nd}                                      # SEPT1, Mon Jan 5, R$ 5
                      | (true|false|wahr|falsch|vrai|faux|verdadei?ro|vero|falso|(on)?waar|sant|sand
                        |u?sann|falskt?|(ep\\u00e4)?tosi|prawda|fa\\u0142sz|(ne)?pravda|igaz|hamis|do\\u011fru|yanl\\u0131\\u015f
                        |\\u0438\\u0441\\u0442\\u0438\\u043d\\u0430|\\u043b\\u043e\\u0436\\u044c) \\s*+ $ )
                    """,
                    Pattern.COMMENTS | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);

    /**
     * Matches a control character or a string constant in a formula, with the operator before it.
     */
    private static final Pattern FORMULA_PART =
            Pattern.compile("\\G(?:&CHAR\\((\\d\\d?)\\)|[=&]\"((?:[^\"]|\"\"){0,255}+)\")");

    private SpreadsheetText() {}

    /** Returns whether text begins like a formula. Negative numbers do not count. */
    public static boolean isFormulaLike(String text) {
        return !text.isEmpty()
                && FORMULA_STARTS.indexOf(text.charAt(0)) >= 0
                && !NEGATIVE_NUMBER_OR_DASH.matcher(text).matches();
    }

    /**
     * Returns whether a spreadsheet may change a cell.
     *
     * @param isText whether the cell is known to be text. Otherwise ordinary decimal numbers stay
     *     numbers
     */
    public static boolean needsProtection(String text, boolean isText) {
        if (PLAIN_NUMBER.matcher(text).matches()) {
            return isText
                    || CHANGED_NUMBER.matcher(text).matches()
                    || text.chars().filter(Character::isDigit).dropWhile(c -> c == '0').count()
                            > DIGITS_MAX;
        }
        return CONVERTED.matcher(text).lookingAt()
                || text.chars().anyMatch(c -> c < ' ' && c != '\n');
    }

    /**
     * Returns whether text is a number with three decimal places. Locales with a decimal comma,
     * such as German and Brazilian, read those as a group of thousands.
     */
    public static boolean looksGrouped(String text) {
        return THREE_DECIMALS.matcher(text).matches();
    }

    /** Returns the text from which {@link #protect} made a field, or else the field itself. */
    public static String unprotect(String field) {
        if (field.startsWith("'")) {
            String rest = field.substring(1);
            return needsProtection(rest, true) && protect(rest).equals(field) ? rest : field;
        }
        if (!field.startsWith("=") || !FORMULA_PART.matcher(field).replaceAll("").isEmpty()) {
            return field;
        }
        return FORMULA_PART
                .matcher(field)
                .replaceAll(part ->
                        Matcher.quoteReplacement(
                                part.group(1) == null
                                        ? part.group(2).replace("\"\"", "\"")
                                        : Character.toString(Integer.parseInt(part.group(1)))));
    }

    /**
     * Returns a formula that evaluates to the text. If the formula would be too long, returns the
     * text with a leading apostrophe instead.
     */
    public static String protect(String text) {
        var formula = new StringBuilder("=\"");
        int constantStart = formula.length();
        for (int i = 0; i < text.length() && formula.length() < FORMULA_CHARS_MAX; ) {
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            // LibreOffice evaluates no field with a line break, and drops other control characters.
            if (c < ' ') {
                constantStart = formula.append("\"&CHAR(").append(c).append(")&\"").length();
                continue;
            }
            String next = c == '"' ? "\"\"" : Character.toString(c);
            if (formula.length() - constantStart + next.length() > CONSTANT_CHARS_MAX) {
                constantStart = formula.append("\"&\"").length();
            }
            formula.append(next);
        }
        return formula.length() < FORMULA_CHARS_MAX ? formula + "\"" : "'" + text;
    }
}
