package dev.logkv.cli;

import dev.logkv.Options;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Streams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Runs the command in this JVM, on stores with small segments, and captures its output. */
public final class Cli {

    private Cli() {}

    /**
     * The exit code and output of a run.
     *
     * @param exitCode one of {@link ExitCodes}
     * @param latin1 standard output, one character per byte
     * @param err standard error
     */
    public record Result(int exitCode, String latin1, String err) {

        /** Returns standard output as text. */
        public String out() {
            return new String(outBytes(), StandardCharsets.UTF_8);
        }

        /** Returns the bytes of standard output. */
        public byte[] outBytes() {
            return latin1.getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    /** Runs the command; each argument is converted with {@link String#valueOf}. */
    public static Result run(Object... arguments) {
        return runWithInput(new byte[0], arguments);
    }

    /** Runs the command with standard input. */
    public static Result runWithInput(byte[] input, Object... arguments) {
        return runWithInput(new ByteArrayInputStream(input), arguments);
    }

    public static Result runWithInput(InputStream input, Object... arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var streams = Streams.of(input, out, err);
        String[] args = text(arguments);
        int exitCode = Commands.neededFor(args, streams, stores(err)).execute(args);
        return new Result(
                exitCode,
                out.toString(StandardCharsets.ISO_8859_1),
                err.toString(StandardCharsets.UTF_8));
    }

    /** Returns the context that a command on these streams runs in. */
    public static CommandContext context(Streams streams) {
        return Commands.all(streams, new DiskStores(Options.builder(), streams.err()))
                .model()
                .getCommand();
    }

    private static Stores stores(ByteArrayOutputStream err) {
        var options = Options.builder().segmentBytes(1 << 20).freeSpaceFloor(0);
        return new DiskStores(options, new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static String[] text(Object... arguments) {
        return Stream.of(arguments).map(String::valueOf).toArray(String[]::new);
    }
}
