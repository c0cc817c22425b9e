package dev.logkv.cli.config;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.option.Spelling;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The settings in the environment. Scripts and container platforms use the same prefix for their
 * own variables, so an unknown name is an error only if it is evidently a typo.
 */
final class Variables {

    static final String CONFIG = "LOGKV_CONFIG";

    private static final String PREFIX = "LOGKV_";

    /**
     * The variables that apply to every command. {@code EnvironmentCheck} warns about mistakes in
     * them.
     */
    private static final Set<String> GLOBAL = Set.of("debug", "java-options", "jdk-dirs");

    /**
     * Matches variables that are not settings but cause no warning: those that the systemd unit and
     * {@code migrate} use, and those that Kubernetes and Docker links inject.
     */
    private static final Pattern FOREIGN =
            Pattern.compile(
                    "serve-arguments|(source|target)-password|env-.*|(.*-)?(service-(host|port)|port-\\d+-(tcp|udp|sctp))(-.*)?");

    /**
     * Matches the URL that Kubernetes injects for a Service, which must not be read as a port
     * setting. For example, a Service named logkv sets LOGKV_PORT, and logkv-http sets
     * LOGKV_HTTP_PORT.
     */
    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://.*");

    /**
     * Matches names that differ from a setting by one letter but are not treated as typos, because
     * a script may well use them for its own variables.
     */
    private static final Pattern PLAUSIBLE =
            Pattern.compile(
                    ".*\\d|.*-[a-z]|bin|kind|done|[ar]sync|shard|https-(port|host)|(dir|port|zone|backup|config)s");

    /** Other programs' names for the password. Ignoring one would leave the server without it. */
    private static final Pattern PASSWORD_LIKE = Pattern.compile("requirepass|pass(wd)?");

    private static final Pattern QUOTED = Pattern.compile("(?s)([\"']).*\\1");

    private final Schema schema;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final Map<String, String> unknown = new TreeMap<>();

    Variables(Map<String, String> environment, Schema schema) {
        this.schema = schema;
        new TreeMap<>(environment)
                .forEach((variable, value) -> {
                    if (variable.toUpperCase(Locale.ROOT).startsWith(PREFIX)
                            && !variable.equals(CONFIG)) {
                        add(variable, value);
                    }
                });
    }

    /** Returns the settings by name. */
    Map<String, Setting> settings() {
        return settings;
    }

    /**
     * Fails for a mistyped name, and warns about other unknown ones and about quoted values.
     *
     * @param flags the settings on the command line. A variable that resembles one of them would
     *     have no effect anyway, and is probably how a script passes that flag
     * @param authenticates whether any source has a password or an ACL file
     */
    void check(Set<String> flags, boolean authenticates, Consumer<String> warnings) {
        for (Setting setting : settings.values()) {
            if (QUOTED.matcher(String.join(" ", setting.values())).matches()) {
                warnings.accept(
                        "warning: the quotes in %s are part of its value"
                                .formatted(setting.origin()));
            }
        }
        List<String> names = new ArrayList<>(schema.names());
        names.add(nameOf(CONFIG));
        unknown.forEach((variable, value) -> {
            String name = nameOf(variable);
            Optional<String> meant =
                    !authenticates && PASSWORD_LIKE.matcher(name).matches()
                            ? Optional.of(Schema.PASSWORD)
                            : Spelling.correction(name, names);
            if (meant.isPresent()
                    && !flags.contains(meant.get())
                    && isTypo(name, meant.get(), value)) {
                throw CommandFailure.usage(
                        "unknown variable %s; did you mean %s? If not, unset it"
                                .formatted(variable, variableOf(meant.get())));
            }
            warnings.accept(
                    variable
                            + " is not a setting and is ignored"
                            + RedisDirectives.advice(name)
                                    .or(() ->
                                            Spelling.suggestion(name, names)
                                                    .map(it ->
                                                            "did you mean " + variableOf(it) + "?"))
                                    .map(hint -> "; " + hint)
                                    .orElse(""));
        });
    }

    private boolean isTypo(String name, String meant, String value) {
        boolean isPathForSwitch = schema.isSwitch(meant) && !value.strip().matches("\\w+");
        return !isPathForSwitch && !PLAUSIBLE.matcher(name).matches();
    }

    private void add(String variable, String value) {
        String name = nameOf(variable);
        boolean isSetting = schema.has(name) && variable.equals(variableOf(name));
        if (isSetting && name.equals(Schema.PASSWORD)) {
            // Keep a password as is: spaces are significant, and an empty password is rejected
            // later.
            put(name, value, variable);
        } else if (Spelling.correction(name, GLOBAL).isPresent()) {
            if (isSetting && value.matches("[01]")) {
                put(name, value, variable);
            }
        } else if (!value.isBlank()
                && !(name.endsWith("port") && SERVICE_LINK.matcher(value).matches())) {
            if (isSetting) {
                put(name, value.strip(), variable);
            } else if (!FOREIGN.matcher(name).matches()) {
                unknown.put(variable, value);
            }
        }
    }

    private void put(String name, String value, String variable) {
        Setting setting = schema.setting(name, value, Setting.Source.VARIABLE, variable);
        Setting opposite = settings.put(setting.name(), setting);
        if (opposite != null && !opposite.values().equals(setting.values())) {
            throw CommandFailure.usage(variable + " contradicts " + opposite.origin());
        }
    }

    private static String nameOf(String variable) {
        return Schema.name(variable.substring(PREFIX.length()));
    }

    private static String variableOf(String name) {
        return PREFIX + name.replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
