package dev.logkv.cli.shell;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.OutputFailure;
import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;

/** Reads lines and runs each as a command on one open store. For one thread. */
final class Shell {

    private final LogKV db;
    private final Streams streams;
    private final ShellCommands commands;
    private final Results results;

    /** Whether nobody has typed the lines: a program may have put them together. */
    private boolean isScript;

    Shell(Path directory, LogKV db, CommandContext context) {
        this.db = db;
        this.streams = context.streams().withInput(new UnavailableInput());
        commands = new ShellCommands(directory, db, streams, context);
        results = new Results(streams);
    }

    /** Talks to a person until they leave. */
    int converse(Terminal terminal, Optional<Path> history) {
        commands.expectPerson();
        LineReader reader = reader(terminal, history);
        terminal.handle(Terminal.Signal.INT, signal -> streams.interrupt());
        streams.out()
                .line("'help' lists the commands, TAB completes words, Ctrl-D leaves the shell.");
        streams.out().flush();
        while (!commands.isOver()) {
            try {
                run(reader.readLine("logkv> "), words -> PlainCommands.NOT_PLAIN);
            } catch (UserInterruptException e) {
                // Ctrl-C gives up the line, as in every shell
            } catch (EndOfFileException e) {
                break;
            }
        }
        return ExitCodes.OK;
    }

    private LineReader reader(Terminal terminal, Optional<Path> history) {
        var builder =
                LineReaderBuilder.builder()
                        .terminal(terminal)
                        .completer(new CommandCompleter(commands.model(), db::bucketNames))
                        // a '!' in a value is a '!'
                        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true);
        history.ifPresent(file -> builder.variable(LineReader.HISTORY_FILE, file));
        return builder.build();
    }

    /** Runs every line and returns the exit code of the first that failed. */
    int runScript(ScriptLines lines) throws IOException {
        isScript = true;
        commands.expectScript();
        var plain = new PlainCommands(db, streams.out());
        int firstFailure = ExitCodes.OK;
        while (!commands.isOver()) {
            String line = lines.next();
            if (line == null) {
                break;
            }
            int exitCode = run(line, plain::run);
            firstFailure = firstFailure == ExitCodes.OK ? exitCode : firstFailure;
            if (!lines.isReady()) {
                exitCode = flush(); // somebody may wait for an answer before the next command
                firstFailure = firstFailure == ExitCodes.OK ? exitCode : firstFailure;
            }
        }
        return firstFailure;
    }

    private int flush() {
        try {
            streams.out().flush();
            return ExitCodes.OK;
        } catch (OutputFailure e) {
            return commands.report(e);
        }
    }

    /**
     * Runs what was typed or pasted, and returns the exit code of the first that failed.
     *
     * @param quick runs a command in a quicker way if there is one
     */
    private int run(String text, ToIntFunction<List<String>> quick) {
        List<Typed> typed;
        try {
            typed = Words.commands(text);
        } catch (IllegalArgumentException e) {
            streams.say(String.valueOf(e.getMessage()));
            return ExitCodes.USAGE;
        }
        int firstFailure = ExitCodes.OK;
        for (Typed command : typed) {
            if (commands.isOver()) {
                break;
            }
            int exitCode = run(command, quick);
            firstFailure = firstFailure == ExitCodes.OK ? exitCode : firstFailure;
        }
        return firstFailure;
    }

    private int run(Typed command, ToIntFunction<List<String>> quick) {
        streams.resume();
        List<String> words = command.words();
        boolean isPlain = command.destination() instanceof Typed.Output;
        if (!isPlain && isScript && words.size() == 1 && commands.beginsWithKey(words.getFirst())) {
            return run(new Typed(command.asText(), new Typed.Output()), quick);
        }
        if (!isPlain && isScript) {
            // Or a value that was not quoted could start programs and write over files.
            streams.say(
                    "in a script, results go to standard output; quote '>' and '|'"
                            + " if they belong to a value: "
                            + String.join(" ", words));
            return ExitCodes.USAGE;
        }
        try {
            int exitCode = isPlain ? quick.applyAsInt(words) : PlainCommands.NOT_PLAIN;
            if (exitCode != PlainCommands.NOT_PLAIN) {
                return exitCode;
            }
            streams.out().flush(); // what follows may be said elsewhere
            return results.of(() -> commands.run(words), command.destination());
        } catch (RuntimeException e) {
            return commands.report(e);
        }
    }
}
