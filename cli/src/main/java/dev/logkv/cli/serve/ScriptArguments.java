package dev.logkv.cli.serve;

import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.SizeConverter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code serve} for Lua scripts. */
final class ScriptArguments {

    @Option(
            names = "--scripts",
            description =
                    "Run Lua scripts (EVAL), which job queues and locks need. This loads native"
                            + " code; allow scripts only to trusted clients.")
    boolean enabled;

    @Option(
            names = "--script-time",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Abort and undo a script that runs for longer. Default: 5s.")
    @Nullable Duration timeMax;

    @Option(
            names = "--script-memory",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description =
                    "Abort and undo a script that needs more memory. Default: 128 MiB, or what fits in a small container.")
    @Nullable Long bytesMax;
}
