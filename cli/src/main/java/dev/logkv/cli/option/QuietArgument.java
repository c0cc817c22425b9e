package dev.logkv.cli.option;

import picocli.CommandLine.Option;

/** Whether a command keeps to itself what it has done. */
public final class QuietArgument {

    /** Name of the option; scripts in the shell have it set where the summary is for people. */
    public static final String QUIET = "--quiet";

    @Option(
            names = {"-q", QUIET},
            description = "Print no summary.")
    private boolean quiet;

    public boolean isSet() {
        return quiet;
    }
}
