package dev.logkv.cli.option;

import picocli.CommandLine.Option;

/** The option {@code --quiet}, which suppresses the summary and progress lines of a command. */
public final class QuietArgument {

    /**
     * The name of the option. It is the default for {@code delete} in scripts run by {@code logkv
     * shell}.
     */
    public static final String QUIET = "--quiet";

    @Option(
            names = {"-q", QUIET},
            description = "Print no summary.")
    private boolean quiet;

    public boolean isSet() {
        return quiet;
    }
}
