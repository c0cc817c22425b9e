package dev.logkv.cli.shell;

import dev.logkv.cli.option.BucketArguments;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** TAB completion for the shell: commands, options, bucket names and file names. */
final class CommandCompleter implements Completer {

    private static final String HELP = "help";
    private static final String BUCKET = "--bucket";
    private static final String FILE = "FILE";

    private final CommandLine commands;
    private final Supplier<List<String>> bucketNames;

    CommandCompleter(CommandLine commands, Supplier<List<String>> bucketNames) {
        this.commands = commands;
        this.bucketNames = bucketNames;
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        if (line.wordIndex() == 0) {
            addCommands(candidates);
            return;
        }
        CommandLine command = commands.getSubcommands().get(line.words().getFirst());
        if (command == null) {
            return;
        }
        if (command.getCommandName().equals(HELP)) {
            addCommands(candidates);
            return;
        }
        String previous = line.words().get(line.wordIndex() - 1);
        OptionSpec before = command.getCommandSpec().findOption(previous);
        if (before != null && before.arity().max() > 0) {
            addValues(before, line.word(), candidates);
        } else if (line.word().startsWith("-")) {
            addOptions(command.getCommandSpec(), candidates);
        } else if (Words.isSignForFile(previous)) {
            FileNames.complete(line.word(), candidates);
        } else {
            int place = place(command.getCommandSpec(), line);
            command.getCommandSpec().positionalParameters().stream()
                    .filter(parameter -> parameter.index().contains(place))
                    .forEach(parameter -> addValues(parameter, line.word(), candidates));
        }
    }

    /**
     * Returns the index of the positional parameter being typed, counting the implicit directory.
     */
    private static int place(CommandSpec command, ParsedLine line) {
        boolean hasDirectory =
                command.positionalParameters().stream().anyMatch(ShellCommands::isDirectory);
        int place = hasDirectory ? 1 : 0;
        for (int i = 1; i < line.wordIndex(); i++) {
            OptionSpec option = command.findOption(line.words().get(i));
            if (option == null) {
                place++;
            } else {
                i += option.arity().max() > 0 ? 1 : 0;
            }
        }
        return place;
    }

    private void addCommands(List<Candidate> candidates) {
        commands.getSubcommands()
                .forEach((name, command) ->
                        candidates.add(candidate(name, summary(command.getCommandSpec()))));
    }

    private static @Nullable String summary(CommandSpec command) {
        String[] header = command.usageMessage().header();
        return firstOf(header.length > 0 ? header : command.usageMessage().description());
    }

    private static void addOptions(CommandSpec command, List<Candidate> candidates) {
        for (OptionSpec option : command.options()) {
            if (!option.hidden()) {
                candidates.add(candidate(option.longestName(), firstOf(option.description())));
            }
        }
    }

    private void addValues(ArgSpec argument, String begun, List<Candidate> candidates) {
        boolean isBucket =
                argument instanceof OptionSpec option
                        ? option.longestName().equals(BUCKET)
                        : argument.paramLabel().equals(BucketArguments.BUCKET);
        if (isBucket) {
            bucketNames.get().forEach(name -> candidates.add(candidate(name, null)));
        } else if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(name -> candidates.add(candidate(name, null)));
        } else if (argument.type() == Path.class || argument.paramLabel().equals(FILE)) {
            FileNames.complete(begun, candidates);
        }
    }

    private static Candidate candidate(String value, @Nullable String description) {
        return new Candidate(value, value, null, description, null, null, true);
    }

    private static @Nullable String firstOf(String[] description) {
        return description.length == 0 ? null : description[0];
    }
}
