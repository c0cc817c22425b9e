package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.suite.OptionLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One section of the record, which is one command line of the benchmark command.
 *
 * @param name its name on the command line, and that of its file
 * @param title its heading
 * @param seconds its estimated duration on two idle cores
 * @param needs what must be installed or permitted
 * @param command the subcommand, if any, and its options
 * @param trialOptions the options that shrink it for a trial
 * @param description what a reader must know to interpret its tables
 */
record Part(
        String name,
        String title,
        int seconds,
        List<Requirement> needs,
        String command,
        String trialOptions,
        String description) {

    /** Returns the arguments of the benchmark command, with values in an unquoted form. */
    List<String> arguments(boolean trial, String trades) {
        int options = command.contains("--") ? command.indexOf("--") : command.length();
        var arguments =
                new ArrayList<>(
                        Stream.of(command.substring(0, options).split(" "))
                                .filter(word -> !word.isEmpty())
                                .toList());
        Map<String, String> values =
                OptionLine.parse(command.substring(options) + (trial ? " " + trialOptions : ""));
        values.forEach((option, value) -> arguments.addAll(List.of(option, value)));
        if (!trades.isEmpty() && arguments.getFirst().equals("compressible")) {
            arguments.addAll(List.of("--trades", trades));
        }
        return arguments;
    }
}
