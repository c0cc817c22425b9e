package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandFailure;

/** Checks the range of a numeric option. */
final class NumberOption {

    private static final int PORT_MAX = 65_535;

    private NumberOption() {}

    static int checkedPort(String option, int port, int min) {
        return checked(option, port, min, PORT_MAX);
    }

    static int checked(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw CommandFailure.usage(
                    "%s is %s; must be between %s and %s".formatted(option, value, min, max));
        }
        return value;
    }
}
