package dev.logkv.engine.base.encoding;

import java.util.OptionalLong;

/**
 * Formats and parses store file names: a twelve-digit number, so that listings sort, and a suffix
 * for the file type. It avoids format strings and regular expressions, whose first use takes longer
 * than opening a small store.
 */
public final class NumberedName {

    private static final int DIGITS = 12;

    private NumberedName() {}

    /**
     * Returns the name of a file.
     *
     * @param kind the suffix, such as {@code .log}
     */
    public static String of(long number, String kind) {
        String digits = Long.toString(number);
        return "0".repeat(Math.max(0, DIGITS - digits.length())) + digits + kind;
    }

    /** Returns the number in a file name, or empty if it is not a name of that kind. */
    public static OptionalLong number(String name, String kind) {
        if (name.length() != DIGITS + kind.length() || !name.endsWith(kind)) {
            return OptionalLong.empty();
        }
        long number = 0;
        for (int i = 0; i < DIGITS; i++) {
            int digit = name.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return OptionalLong.empty();
            }
            number = number * 10 + digit;
        }
        return OptionalLong.of(number);
    }
}
