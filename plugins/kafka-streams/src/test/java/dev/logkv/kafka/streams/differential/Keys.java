package dev.logkv.kafka.streams.differential;

import java.util.List;
import java.util.Random;

/**
 * The keys of a run. Some are prefixes of others, and some are near or above the engine's limit.
 */
final class Keys {

    private static final List<String> SHORT = List.of("a", "aa", "ab", "b", "k", "z", "zz");

    private static final List<String> LONG =
            List.of(
                    "k".repeat(65_474),
                    "k".repeat(65_487),
                    "k".repeat(70_000),
                    "k".repeat(70_000) + "a",
                    "k".repeat(70_000) + "z",
                    "k".repeat(66_000) + "b");

    private static final String RUN = "k".repeat(10);

    private Keys() {}

    static String next(Random random) {
        List<String> keys = random.nextInt(6) == 0 ? LONG : SHORT;
        return keys.get(random.nextInt(keys.size()));
    }

    /** Returns a key that depends on a value. */
    static String of(String value) {
        return next(new Random(value.hashCode() * 7919L));
    }

    /** Makes the long keys in a text readable. */
    static String abbreviate(String text) {
        StringBuilder shown = new StringBuilder();
        int end = 0;
        for (int start = text.indexOf(RUN); start >= 0; start = text.indexOf(RUN, end)) {
            shown.append(text, end, start);
            end = start;
            while (end < text.length() && text.charAt(end) == 'k') {
                end++;
            }
            shown.append("k*").append(end - start).append(':');
        }
        return shown.append(text, end, text.length()).toString();
    }
}
