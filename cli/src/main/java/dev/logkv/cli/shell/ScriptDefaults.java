package dev.logkv.cli.shell;

import dev.logkv.cli.data.BucketsCommand;
import dev.logkv.cli.option.QuietArgument;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Makes commands print less in a shell script: no summary for {@code delete}, and no counts for
 * {@code buckets}.
 */
final class ScriptDefaults {

    /** The flag that is set by default, by command name. */
    private static final Map<String, String> FLAGS =
            Map.of("delete", QuietArgument.QUIET, "buckets", BucketsCommand.NAMES);

    private ScriptDefaults() {}

    /** Applies the defaults to all subcommands. */
    static void set(CommandLine commands) {
        commands.getSubcommands()
                .forEach((name, command) -> {
                    String flag = FLAGS.get(name);
                    if (flag != null) {
                        command.setDefaultValueProvider(setting(flag));
                    }
                });
    }

    private static IDefaultValueProvider setting(String flag) {
        return argument ->
                argument instanceof OptionSpec option && option.longestName().equals(flag)
                        ? "true"
                        : null;
    }
}
