package dev.logkv.cli.shell;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.PrivateFiles;
import dev.logkv.cli.console.OutputFailure;
import dev.logkv.cli.console.Streams;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Redirects the output of shell commands to a file or a pipeline. Not thread-safe. */
final class Results {

    private final Streams streams;

    Results(Streams streams) {
        this.streams = streams;
    }

    /**
     * Runs a command and returns its exit code.
     *
     * @throws CommandFailure if the program cannot be run; the command did not run
     * @throws UncheckedIOException if the file cannot be written
     */
    int of(IntSupplier command, Typed.Destination destination) {
        return switch (destination) {
            case Typed.Output _ -> command.getAsInt();
            case Typed.File file -> intoFile(command, file);
            case Typed.Programs programs -> throughPrograms(command, programs);
        };
    }

    private int intoFile(IntSupplier command, Typed.File file) {
        StandardOpenOption way =
                file.isAppended()
                        ? StandardOpenOption.APPEND
                        : StandardOpenOption.TRUNCATE_EXISTING;
        try (OutputStream target =
                Files.newOutputStream(
                        create(file), StandardOpenOption.CREATE, StandardOpenOption.WRITE, way)) {
            return streams.sendTo(target, true, command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As in other shells, returns the exit code of the last program, unless the command failed. */
    private int throughPrograms(IntSupplier command, Typed.Programs programs) {
        streams.out().flush(); // the last program shares our standard output
        List<Process> started = start(programs);
        int exitCode;
        try (OutputStream input = new Pipe(started.getFirst().getOutputStream())) {
            exitCode = streams.sendTo(input, false, command);
        } catch (IOException | OutputFailure e) {
            exitCode = ExitCodes.BROKEN_PIPE; // for example, the user quit a pager
        }
        int programCode = waitFor(started.getLast());
        return exitCode == ExitCodes.OK || exitCode == ExitCodes.BROKEN_PIPE
                ? programCode
                : exitCode;
    }

    /**
     * The input of a program. Reports every write failure as a broken pipe; the JDK's messages
     * vary.
     */
    private static final class Pipe extends FilterOutputStream {

        Pipe(OutputStream input) {
            super(input);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                out.write(bytes, offset, length);
                out.flush();
            } catch (IOException e) {
                throw new IOException("Broken pipe", e);
            }
        }
    }

    private static List<Process> start(Typed.Programs programs) {
        List<ProcessBuilder> builders =
                programs.commands().stream()
                        .map(words -> new ProcessBuilder(words).redirectError(Redirect.INHERIT))
                        .toList();
        builders.getLast().redirectOutput(target(programs.file()));
        try {
            return ProcessBuilder.startPipeline(builders);
        } catch (IOException e) {
            throw CommandFailure.unusable(String.valueOf(e.getMessage()));
        }
    }

    private static Redirect target(Typed.@Nullable File file) {
        if (file == null) {
            return Redirect.INHERIT;
        }
        var target = create(file).toFile();
        return file.isAppended() ? Redirect.appendTo(target) : Redirect.to(target);
    }

    private static int waitFor(Process program) {
        try {
            return program.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCodes.INTERRUPTED;
        }
    }

    /** Returns the path of a file, and creates it for its owner alone if it is new. */
    private static Path create(Typed.File file) {
        Path path = Path.of(HomeDirectory.expand(file.name()));
        try {
            PrivateFiles.create(path);
        } catch (IOException _) {
            // It exists, or opening it will report the problem.
        }
        return path;
    }
}
