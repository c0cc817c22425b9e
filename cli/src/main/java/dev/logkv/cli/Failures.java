package dev.logkv.cli;

import static java.util.Objects.requireNonNull;

import dev.logkv.LogKVException;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Interruption;
import dev.logkv.cli.console.OutputFailure;
import dev.logkv.cli.option.PasswordSource;
import dev.logkv.cli.option.Spelling;
import dev.logkv.cli.option.StoreDirectory;
import dev.logkv.cli.record.BucketText;
import dev.logkv.engine.tool.EngineTools;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Maps any failure of a command to a one-line message and an exit code. */
final class Failures implements IExecutionExceptionHandler, IParameterExceptionHandler {

    private final RootCommand root;

    Failures(RootCommand root) {
        this.root = root;
    }

    @Override
    public int handleParseException(ParameterException failure, String[] args) {
        CommandLine command = failure.getCommandLine();
        String name = command.getCommandSpec().qualifiedName().strip();
        String help =
                name.isEmpty()
                        ? "help"
                        : name + " --help"; // commands have no name prefix in the shell
        say(
                PasswordSource.hiddenInUrl(
                        failure instanceof UnmatchedArgumentException unmatched
                                ? words(unmatched, command)
                                : String.valueOf(failure.getMessage())));
        err().print("see '" + help + "'\n");
        return ExitCodes.USAGE;
    }

    @Override
    public int handleExecutionException(
            Exception failure, CommandLine command, ParseResult parseResult) {
        return failure instanceof LogKVException.Corruption damage
                ? handleDamage(damage, command)
                : handle(failure);
    }

    private int handleDamage(LogKVException.Corruption damage, CommandLine command) {
        showStackTrace(damage);
        return said(
                directory(command)
                        .map(directory -> directory.resolve(damage.file()))
                        .map(file ->
                                "%s; 'logkv dump %s' prints the file, 'logkv verify' finds"
                                                .formatted(damage.getMessage(), file)
                                        + " all corruption, 'logkv compact' lists the key ranges to delete if the"
                                        + " store still opens, 'logkv repair' copies the intact data into a new"
                                        + " store")
                        .orElse(damage.getMessage()),
                ExitCodes.DAMAGE);
    }

    /** Returns the store directory that a command was given. */
    private static Optional<Path> directory(CommandLine command) {
        return command.getCommandSpec().positionalParameters().stream()
                .filter(parameter -> parameter.paramLabel().equals(StoreDirectory.DIRECTORY))
                .findFirst()
                .map(parameter -> parameter.getValue());
    }

    /** Reports a failure and returns its exit code. */
    int handle(Throwable failure) {
        if (failure instanceof OutputFailure output && output.isBrokenPipe()) {
            return ExitCodes.BROKEN_PIPE;
        }
        showStackTrace(failure);
        return switch (failure) {
            case CommandFailure command -> said(command.getMessage(), command.exitCode());
            case LogKVException store -> handleStore(store);
            case IllegalStateException missing when EngineTools.isMissingCompressor(missing) ->
                    said(missing.getMessage(), ExitCodes.UNUSABLE);
            case IllegalStateException refusal when EngineTools.isUncheckedWrite(refusal) ->
                    said(refusal.getMessage(), ExitCodes.UNUSABLE);
            case IllegalArgumentException argument -> said(argument.getMessage(), ExitCodes.USAGE);
            case BucketText.Unusable codecs -> said(codecs.getMessage(), ExitCodes.UNUSABLE);
            case Interruption interruption ->
                    said(interruption.getMessage(), ExitCodes.INTERRUPTED);
            case OutputFailure output -> said(output.getMessage(), ExitCodes.UNUSABLE);
            case IOException io -> said(words(io), ExitCodes.UNUSABLE);
            case UncheckedIOException io ->
                    said(words(requireNonNull(io.getCause())), ExitCodes.UNUSABLE);
            case OutOfMemoryError threads
                    when String.valueOf(threads.getMessage()).contains("native thread") ->
                    said(
                            "cannot start a thread; raise the limit on processes, such as ulimit -u or the container's: "
                                    + threads.getMessage(),
                            ExitCodes.UNUSABLE);
            case OutOfMemoryError memory ->
                    said(
                            "not enough memory: "
                                    + memory.getMessage()
                                    + "; give the JVM more memory, for example with JAVA_TOOL_OPTIONS=-Xmx8g"
                                    + ", but not in a server's container: run it in a container of its own",
                            ExitCodes.UNUSABLE);
            default ->
                    said(
                            "this is a bug in LogKV; please report it with the output of"
                                    + " --debug: "
                                    + failure,
                            ExitCodes.DEFECT);
        };
    }

    private int handleStore(LogKVException failure) {
        String message = failure.getMessage();
        return switch (failure) {
            case LogKVException.Corruption _ -> said(message, ExitCodes.DAMAGE);
            case LogKVException.Locked _ when failure.getCause() == null ->
                    said(
                            message
                                    + "; close it there first. If 'logkv serve' has it open, write with a Redis client, or use 'logkv compact --server'",
                            ExitCodes.UNUSABLE);
            case LogKVException.ReadOnly _
                    when failure.getCause() instanceof LogKVException.Corruption ->
                    said(message, ExitCodes.DAMAGE);
            case LogKVException.OutOfSpace _,
                    LogKVException.Locked _,
                    LogKVException.ReadOnly _,
                    LogKVException.Conflict _,
                    LogKVException.UnsupportedFormat _,
                    LogKVException.Io _ ->
                    said(message, ExitCodes.UNUSABLE);
        };
    }

    private static String words(UnmatchedArgumentException failure, CommandLine command) {
        String argument = failure.getUnmatched().getFirst();
        if (!failure.isUnknownOption()) {
            boolean isCommand = !command.getSubcommands().isEmpty();
            return (isCommand ? "unknown command: " : "unexpected argument: ") + argument;
        }
        List<String> similar =
                Spelling.suggestion(argument.replaceFirst("(?s)=.*", ""), longOptions(command))
                        .map(List::of)
                        .orElseGet(failure::getSuggestions);
        return "unknown option: "
                + argument
                + (similar.isEmpty() ? "" : "; did you mean " + String.join(" or ", similar) + "?");
    }

    private static List<String> longOptions(CommandLine command) {
        var spec = command.getCommandSpec();
        return Stream.concat(
                        spec.options().stream()
                                .filter(option -> !option.hidden())
                                .map(option -> option.longestName()),
                        spec.negatedOptionsMap().keySet().stream())
                .toList();
    }

    private static String words(IOException failure) {
        if (failure instanceof FileSystemException file) {
            return EngineTools.explain(file);
        }
        String message = failure.getMessage();
        return failure.getClass() == IOException.class && message != null
                ? message
                : failure.getClass().getSimpleName() + ": " + message;
    }

    private int said(@Nullable String message, int exitCode) {
        say(message);
        return exitCode;
    }

    private void say(@Nullable String message) {
        root.streams().say(String.valueOf(message));
    }

    private void showStackTrace(Throwable failure) {
        if (root.isDebug()) {
            failure.printStackTrace(err());
        }
    }

    private PrintStream err() {
        return root.streams().err();
    }
}
