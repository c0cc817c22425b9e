package dev.logkv.cli.shell;

import dev.logkv.cli.data.BucketsCommand;
import dev.logkv.cli.option.QuietArgument;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.OptionSpec;

/** Has commands say no more in a script of the shell than what a script needs. */
final class ScriptDefaults {

    /** Options that are set, by the names of their commands. */
    private static final Map<String, String> FLAGS =
            Map.of("delete", QuietArgument.QUIET, "buckets", BucketsCommand.NAMES);

    private ScriptDefaults() {}

    /** Sets the defaults of all commands below one. */
    static void set(CommandLine commands) {
        commands.getSubcommands()
                .forEach(
                        (name, command) -> {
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
