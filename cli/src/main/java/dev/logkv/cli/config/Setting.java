package dev.logkv.cli.config;

import java.util.List;

/**
 * A setting as one source gives it.
 *
 * @param name the option without its leading hyphens
 * @param values a single value, unless the option is repeatable; {@code yes} or {@code no} for a
 *     valid switch
 * @param origin the flag, the variable, or the file and line
 */
record Setting(String name, List<String> values, Source source, String origin) {

    /** The sources of settings, in ascending order of precedence. */
    enum Source {
        FILE,
        VARIABLE,
        REDIS,
        FLAG
    }

    /** Returns the name and origin, but not the values, which may be secret. */
    @Override
    public String toString() {
        return name + " is set by " + origin;
    }
}
