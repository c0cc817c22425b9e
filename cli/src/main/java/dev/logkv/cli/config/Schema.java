package dev.logkv.cli.config;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The settings that a command has: its parameters, its options and the password. */
final class Schema {

    /**
     * The name of the password setting. It has no command-line flag, because other users can see
     * the arguments of a process.
     */
    static final String PASSWORD = "password";

    static final String YES = "yes";
    static final String NO = "no";

    /** The options that cannot be set in the configuration file or the environment. */
    private static final Set<String> NO_SETTINGS =
            Set.of("help", "config", "check", "make-cache", "as-redis-server");

    private static final String NEGATION = "no-";

    private final Map<String, ArgSpec> arguments = new LinkedHashMap<>();

    Schema(CommandSpec command) {
        command.positionalParameters().forEach(it -> arguments.put(name(it.paramLabel()), it));
        command.options().forEach(it -> arguments.put(name(it.longestName()), it));
        arguments.keySet().removeAll(NO_SETTINGS);
    }

    /**
     * Returns the standard form of a name: {@code max-disk} for {@code MAX_DISK} or {@code
     * --max-disk}.
     */
    static String name(String written) {
        return written.replaceFirst("^--", "").replace('_', '-').toLowerCase(Locale.ROOT);
    }

    /** Returns the picocli argument of each setting except the password, by name, in help order. */
    Map<String, ArgSpec> arguments() {
        return arguments;
    }

    Set<String> names() {
        var names = new LinkedHashSet<>(arguments.keySet());
        names.add(PASSWORD);
        return names;
    }

    boolean has(String name) {
        return name.equals(PASSWORD) || arguments.containsKey(positive(name));
    }

    boolean isSwitch(String name) {
        return arguments.get(positive(name)) instanceof OptionSpec option
                && option.typeInfo().isBoolean();
    }

    boolean isRepeatable(String name) {
        return arguments.get(name) instanceof OptionSpec option && option.isMultiValue();
    }

    /**
     * Creates a setting from text. Splits the value of a repeatable option into a list, and
     * normalizes a boolean to {@code yes} or {@code no}. Values are not validated until they are
     * used.
     */
    Setting setting(String name, String text, Setting.Source source, String origin) {
        boolean isNegated = !positive(name).equals(name);
        List<String> values = List.of(text);
        if (isRepeatable(name)) {
            values = List.of(text.split("[,\\s]+"));
        } else if (isSwitch(name)) {
            values =
                    List.of(
                            switch (text.toLowerCase(Locale.ROOT)) {
                                case YES, "true", "on", "1" -> isNegated ? NO : YES;
                                case NO, "false", "off", "0" -> isNegated ? YES : NO;
                                default -> text;
                            });
        }
        return new Setting(positive(name), values, source, origin);
    }

    private String positive(String name) {
        String rest = name.startsWith(NEGATION) ? name.substring(NEGATION.length()) : name;
        return arguments.get(rest) instanceof OptionSpec option && option.negatable() ? rest : name;
    }
}
