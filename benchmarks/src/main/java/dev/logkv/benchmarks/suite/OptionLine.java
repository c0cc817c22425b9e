package dev.logkv.benchmarks.suite;

import java.util.LinkedHashMap;
import java.util.Map;

/** Options as they are written on a command line, except that values with spaces need no quotes. */
public final class OptionLine {

    private OptionLine() {}

    /** Returns the values by option name, in order. A repeated option has its last value. */
    public static Map<String, String> parse(String line) {
        var options = new LinkedHashMap<String, String>();
        for (String option : line.strip().split(" (?=--)")) {
            String[] words = option.split(" ", 2);
            if (words.length == 2) {
                options.put(words[0], words[1]);
            }
        }
        return options;
    }
}
