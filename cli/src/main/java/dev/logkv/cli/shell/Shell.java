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

/**
 * The read-eval loop of the shell: runs each input line as a command on one open store. Not
 * thread-safe.
 */
final class Shell {

    private final LogKV db;
    private final Streams streams;
    private final ShellCommands commands;
    private final Results results;

    /** Whether the input is a script, which a program may have generated from untrusted values. */
    private boolean isScript;

    Shell(Path directory, LogKV db, CommandContext context) {
        this.db = db;
        this.streams = context.streams().withInput(new UnavailableInput());
        commands = new ShellCommands(directory, db, streams, context);
        results = new Results(streams);
    }

    /** Runs an interactive session until the user exits. */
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
                // Ctrl-C discards the line, as in other shells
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
                        // no history expansion: values may contain '!'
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
                exitCode = flush(); // the sender may be waiting for the answer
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
     * Runs typed or pasted text, and returns the exit code of the first command that failed.
     *
     * @param quick the fast path, which is tried first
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
            // Scripts may not redirect: an unquoted value could start programs or overwrite files.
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
            streams.out().flush(); // later output may go to another stream
            return results.of(() -> commands.run(words), command.destination());
        } catch (RuntimeException e) {
            return commands.report(e);
        }
    }
}
