package dev.logkv.cli.transfer;

import dev.logkv.cli.record.ColumnForm;
import dev.logkv.cli.record.Excerpt;
import java.util.regex.Pattern;

/** Formats the values of {@code --number-key} columns as readable text that sorts numerically. */
final class KeyForms implements ColumnForm {

    /** Enough for any 64-bit integer. */
    private static final int DIGITS = 20;

    private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?");

    @Override
    public String apply(String value) {
        return number(value);
    }

    @Override
    public boolean isNumber() {
        return true;
    }

    /**
     * Returns a number padded with leading zeros.
     *
     * @throws IllegalArgumentException if the text is not a number, is negative, or is too long
     */
    static String number(String text) {
        String number = text.strip();
        int point = number.indexOf('.');
        int digits = point < 0 ? number.length() : point;
        if (!NUMBER.matcher(number).matches() || digits > DIGITS) {
            throw new IllegalArgumentException(
                    "'%s' is not a sortable number; use up to 20 digits and an optional decimal point"
                            .formatted(Excerpt.of(text)));
        }
        return "0".repeat(DIGITS - digits) + number;
    }
}
