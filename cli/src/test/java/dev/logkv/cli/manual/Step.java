package dev.logkv.cli.manual;

import static java.util.stream.Collectors.joining;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command of a {@code console} block, and the output that the page shows for it.
 *
 * <p>In the output, three dots match any text, and on a line of their own any number of lines.
 * Spaces match any number of them, since columns vary in width. A time or a cluster's id is a
 * <i>sample</i>, and matches any other.
 */
record Step(String command, String shown) {
    private static final Pattern SAMPLE =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|\\p{XDigit}{8}-[-\\p{XDigit}]{27}");

    static List<Step> parse(String transcript) {
        if (!transcript.startsWith("$ ")) {
            throw new IllegalArgumentException("no command begins this block: " + transcript);
        }
        return Stream.of(transcript.substring(2).split("(?m)^\\$ ", -1))
                .map(step -> step.split("(?<!\\\\)\n", 2))
                .map(parts -> new Step(parts[0], parts[1]))
                .toList();
    }

    Pattern pattern() {
        return Pattern.compile(
                Stream.of(shown.splitWithDelimiters("(?m)^\\.{3}\n|\\.{3}| +|" + SAMPLE, -1))
                        .map(Step::patternOf)
                        .collect(joining()));
    }

    /** Returns what the output has in place of each sample; nothing if it does not match. */
    Map<String, String> samplesIn(String output) {
        var values = new HashMap<String, String>();
        var matcher = pattern().matcher(output);
        if (matcher.matches()) {
            List<MatchResult> samples = SAMPLE.matcher(shown).results().toList();
            for (int i = 0; i < samples.size(); i++) {
                values.put(samples.get(i).group(), matcher.group(i + 1));
            }
        }
        return values;
    }

    /** Returns the command with the given values in place of its samples. */
    String commandWith(Map<String, String> values) {
        return SAMPLE.matcher(command)
                .replaceAll(sample -> values.getOrDefault(sample.group(), sample.group()));
    }

    private static String patternOf(String part) {
        if (part.equals("...\n")) {
            return "(?s:.*\n)?";
        }
        if (part.equals("...")) {
            return "(?s:.*)";
        }
        if (part.startsWith(" ")) {
            return " +";
        }
        return SAMPLE.matcher(part).matches() ? "(" + SAMPLE + ")" : Pattern.quote(part);
    }
}
