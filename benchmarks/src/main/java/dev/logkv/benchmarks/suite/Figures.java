package dev.logkv.benchmarks.suite;

import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Formats measured values for tables. */
public final class Figures {

    private Figures() {}

    /** Returns a value with grouped digits, and with decimals if it is below 100. */
    public static String number(double value) {
        if (value == 0) {
            return "0";
        }
        String format = Math.abs(value) < 10 ? "%,.2f" : Math.abs(value) < 100 ? "%,.1f" : "%,.0f";
        return String.format(Locale.ROOT, format, value);
    }

    /** Returns a ratio that is a win above 1, in bold if it is a loss. */
    public static String speedUp(double ratio) {
        return ratio < 1 ? "**" + number(ratio) + "**" : number(ratio);
    }

    /** Returns a value, followed by the range of the rounds if there are several. */
    public static String spread(double middle, List<Double> rounds) {
        return rounds.size() == 1
                ? number(middle)
                : "%s (%s to %s)"
                        .formatted(
                                number(middle),
                                number(Collections.min(rounds)),
                                number(Collections.max(rounds)));
    }
}
