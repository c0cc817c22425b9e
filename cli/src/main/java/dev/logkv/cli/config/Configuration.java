package dev.logkv.cli.config;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.PasswordSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * The effective settings of a command. The sources are, from highest to lowest precedence:
 * command-line flags, {@code redis-server} arguments, environment variables, and the configuration
 * file. Only the winning value is validated, by the same parser as the flags.
 */
public final class Configuration {

    private static final String PASSWORD_FILE = "password-file";
    private static final Set<String> AUTHENTICATION =
            Set.of(Schema.PASSWORD, PASSWORD_FILE, "acl-file");

    /**
     * Matches a {@code ~} or {@code $VARIABLE} in a path, which only a shell would expand. Taken
     * literally, such a path would put data in the wrong place.
     */
    private static final Pattern UNEXPANDED = Pattern.compile("^~|\\$[{(A-Za-z_]");

    private final CommandLine command;
    private final Schema schema;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private @Nullable String password;
    private @Nullable RedisSettings redis;

    private Configuration(CommandLine command) {
        this.command = command;
        schema = new Schema(command.getCommandSpec());
    }

    /**
     * Fills in the options that were not given on the command line, from the other sources.
     *
     * @param file the configuration file, or null to use the file that {@code LOGKV_CONFIG} names,
     *     if any
     * @param redisArguments the arguments for {@code redis-server}, or null unless the command runs
     *     in its place
     */
    public static Configuration apply(
            CommandLine command,
            @Nullable Path file,
            @Nullable List<String> redisArguments,
            Map<String, String> environment,
            Streams streams)
            throws IOException {
        var configuration = new Configuration(command);
        if (redisArguments != null) {
            configuration.redis = new RedisSettings(redisArguments, configuration.schema, streams);
        }
        configuration.collect(file, environment, streams);
        configuration.choosePassword(streams);
        configuration.assign();
        return configuration;
    }

    /** Returns whether any source has a setting. */
    public boolean has(String name) {
        return settings.containsKey(name);
    }

    /** Returns the password, unless there is none or a password file overrides it. */
    public @Nullable String password() {
        return password;
    }

    /** Returns the translated Redis settings, or null unless running as {@code redis-server}. */
    public @Nullable RedisSettings redis() {
        return redis;
    }

    public SettingsReport report() {
        return new SettingsReport(schema, settings);
    }

    private void collect(@Nullable Path file, Map<String, String> environment, Streams streams)
            throws IOException {
        Map<String, Setting> flags =
                new LinkedHashMap<>(redis == null ? Map.of() : redis.settings());
        flags.putAll(flags());
        Set<String> flagNames = new HashSet<>(flags.keySet());
        String named = environment.getOrDefault(Variables.CONFIG, "").strip();
        if (file != null) {
            flagNames.add("config");
            settings.putAll(ConfigFile.read(new InputFile(file), schema, streams));
        } else if (!named.isEmpty()) {
            settings.putAll(ConfigFile.read(existingFile(named), schema, streams));
        }
        var variables = new Variables(environment, schema);
        boolean authenticates =
                Stream.of(flags, settings, variables.settings())
                        .anyMatch(source -> !Collections.disjoint(source.keySet(), AUTHENTICATION));
        variables.check(flagNames, authenticates, streams::say);
        variables
                .settings()
                .forEach((name, setting) -> {
                    Setting line = settings.put(name, setting);
                    // Warn if a variable overrides the file: a container image may have set
                    // it without the user's knowledge.
                    if (line != null
                            && !line.values().equals(setting.values())
                            && !flags.containsKey(name)) {
                        streams.say(
                                "warning: %s overrides %s"
                                        .formatted(setting.origin(), line.origin()));
                    }
                });
        settings.putAll(flags);
        if (redis != null) {
            redis.complete(settings);
        }
    }

    private static InputFile existingFile(String name) throws IOException {
        try {
            var file = new InputFile(Path.of(name));
            file.bytes();
            return file;
        } catch (CommandFailure | IllegalArgumentException e) {
            throw CommandFailure.badInput(Variables.CONFIG + ": " + e.getMessage());
        }
    }

    private Map<String, Setting> flags() {
        Map<String, Setting> flags = new HashMap<>();
        schema.arguments()
                .forEach((name, argument) -> {
                    boolean isOn = Boolean.TRUE.equals(argument.getValue());
                    // A global switch such as --debug may precede the subcommand's name, so
                    // check its value too.
                    if (!argument.originalStringValues().isEmpty()
                            || (argument.inherited() && isOn)) {
                        List<String> values =
                                schema.isSwitch(name)
                                        ? List.of(isOn ? Schema.YES : Schema.NO)
                                        : List.copyOf(argument.originalStringValues());
                        flags.put(
                                name,
                                new Setting(name, values, Setting.Source.FLAG, "the command line"));
                    }
                });
        return flags;
    }

    /**
     * Keeps either {@code password} or {@code password-file}, whichever comes from the source with
     * higher precedence. If both come from the same source, {@code password-file} wins.
     */
    private void choosePassword(Streams streams) {
        Setting text = settings.get(Schema.PASSWORD);
        Setting file = settings.get(PASSWORD_FILE);
        if (text == null || (file != null && file.source().compareTo(text.source()) >= 0)) {
            settings.remove(Schema.PASSWORD);
        } else {
            settings.remove(PASSWORD_FILE);
            String subject =
                    text.source() != Setting.Source.VARIABLE
                            ? text.origin() + ": the password"
                            : text.origin();
            password = PasswordSource.ofText(subject, text.values().getFirst());
            // Warn only for variables. In a file, quoting makes the intended password explicit.
            if (text.source() == Setting.Source.VARIABLE) {
                PasswordSource.warnOfSlip("the password in " + subject, password, streams);
            }
        }
    }

    /**
     * Converts the settings and assigns them to the command's options. Each conversion runs the
     * parser, which resets all options, so the values are collected first and assigned at the end.
     */
    private void assign() {
        var values = new IdentityHashMap<ArgSpec, @Nullable Object>();
        command.getCommandSpec()
                .args()
                .forEach(argument -> values.put(argument, argument.getValue()));
        schema.arguments()
                .forEach((name, argument) -> {
                    Setting setting = settings.get(name);
                    if (setting != null && setting.source() != Setting.Source.FLAG) {
                        values.put(argument, convert(setting, argument));
                    }
                });
        values.forEach(ArgSpec::setValue);
    }

    private Object convert(Setting setting, ArgSpec argument) {
        String text = String.join(" ", setting.values());
        if (text.contains("\ufffd")) {
            throw invalid(
                    setting, "the locale cannot decode it; use a UTF-8 locale (LC_ALL=C.UTF-8)");
        }
        if ((argument.type() == Path.class || argument.type() == BackupLocation.class)
                && UNEXPANDED.matcher(text).find()) {
            throw invalid(
                    setting,
                    "~ and variables are not expanded here; write the path out, or give it as a flag");
        }
        if (schema.isSwitch(setting.name())) {
            if (!text.equals(Schema.YES) && !text.equals(Schema.NO)) {
                throw invalid(setting, "'" + text + "' is neither yes nor no");
            }
            return text.equals(Schema.YES);
        }
        try {
            command.parseArgs(
                    argument instanceof OptionSpec option
                            ? setting.values().stream()
                                    .map(value -> option.longestName() + "=" + value)
                                    .toArray(String[]::new)
                            : new String[] {"--", text});
            return argument.getValue();
        } catch (ParameterException e) {
            throw invalid(
                    setting,
                    String.valueOf(e.getMessage()).replaceFirst("^Invalid value for [^:]*: ", ""));
        }
    }

    private static CommandFailure invalid(Setting setting, String problem) {
        return CommandFailure.usage(
                "%s: invalid value for %s: %s"
                        .formatted(
                                setting.origin(),
                                setting.name(),
                                PasswordSource.hiddenInUrl(problem)));
    }
}
