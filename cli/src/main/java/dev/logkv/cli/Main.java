package dev.logkv.cli;

import dev.logkv.Options;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.OutputFailure;
import dev.logkv.cli.console.Streams;
import java.io.File;
import java.util.Locale;

/**
 * The entry point of the {@code logkv} command. The process exits with one of {@link ExitCodes},
 * and every failure is reported as one line on standard error.
 */
public final class Main {

    private Main() {}

    /** Runs the command and exits the JVM with its exit code. */
    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT); // for libraries that format numbers in their messages
        Streams streams = Streams.ofProcess();
        System.setErr(streams.err()); // so that output of the JDK and of loggers is UTF-8 too
        for (String warning : EnvironmentCheck.warnings(System.getenv())) {
            streams.say(warning);
        }
        if (File.separatorChar == '\\' || System.getenv(WindowsArguments.ARGUMENTS) != null) {
            try {
                args = WindowsArguments.restore(args, System.getenv());
            } catch (CommandFailure e) {
                streams.say(String.valueOf(e.getMessage()));
                System.exit(e.exitCode());
            }
        }
        EarlyCollection.start();
        int exitCode = run(args, streams);
        if (PlainGet.of(args) != null) {
            // A simple get needs no cleanup, so halt: System.exit would first spend time looking up
            // a logger.
            Runtime.getRuntime().halt(exitCode);
        }
        System.exit(exitCode);
    }

    /** Runs a command line on the given streams and returns its exit code. */
    static int run(String[] args, Streams streams) {
        Stores stores = new DiskStores(Options.builder(), streams.err());
        PlainGet get = PlainGet.of(args);
        try {
            int exitCode = get == null ? -1 : get.run(streams);
            if (exitCode >= 0) {
                return exitCode;
            }
        } catch (OutputFailure e) {
            return Commands.neededFor(args, streams, stores).report(e);
        }
        return Commands.neededFor(args, streams, stores).execute(args);
    }
}
