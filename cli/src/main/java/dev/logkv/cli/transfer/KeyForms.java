package dev.logkv.cli.transfer;

import dev.logkv.cli.record.Excerpt;
import java.util.regex.Pattern;

/** Writes the numbers of a file so that they sort as numbers, and people read them. */
final class KeyForms {

    /** Enough for every whole number of 64 bits. */
    private static final int DIGITS = 20;

    private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?");

    private KeyForms() {}

    /**
     * Returns a number with zeros in front.
     *
     * @throws IllegalArgumentException if it is none, or negative, or too long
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
