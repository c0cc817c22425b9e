package dev.logkv.cli.config;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.option.PasswordSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;

/** Describes the effective settings and their origins, without secrets. */
public final class SettingsReport {

    private static final String DEFAULT = "Default: ";

    private final Schema schema;
    private final Map<String, Setting> settings;

    SettingsReport(Schema schema, Map<String, Setting> settings) {
        this.schema = schema;
        this.settings = settings;
    }

    /**
     * Returns the given settings in configuration file format, followed by the defaults of all
     * other settings as comments. The password line is printed without its value. That line is
     * invalid, so a copy of this output cannot start a server without a password.
     */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (String name : schema.names()) {
            Setting setting = settings.get(name);
            if (setting != null && name.equals(Schema.PASSWORD)) {
                lines.add(line(name, setting.origin() + "; not shown"));
            } else if (setting != null) {
                for (String value : setting.values()) {
                    lines.add(
                            line(
                                    name
                                            + " "
                                            + ConfigLine.quote(PasswordSource.hiddenInUrl(value)),
                                    setting.origin()));
                }
            }
        }
        lines.addAll(List.of("", "# Defaults:"));
        schema.arguments()
                .forEach((name, argument) -> {
                    if (!settings.containsKey(name)) {
                        lines.add("# " + name + ": " + defaultOf(name, argument));
                    }
                });
        return lines;
    }

    /** Returns the origin of each setting that was not given as a command-line flag. */
    public List<String> origins() {
        return indirect().map(Setting::toString).toList();
    }

    /**
     * Returns the {@link #origins} of the settings whose flag or value an error message mentions.
     *
     * @param isUsage whether this is a usage error, which some setting must have caused. If so, and
     *     the message mentions no setting, all origins are returned
     */
    public List<String> originsOf(String message, boolean isUsage) {
        if (isUsage
                && settings.values().stream().noneMatch(setting -> mentions(message, setting))) {
            return origins();
        }
        return indirect()
                .filter(setting -> mentions(message, setting))
                .map(Setting::toString)
                .toList();
    }

    private Stream<Setting> indirect() {
        return settings.values().stream()
                .filter(setting -> setting.source() != Setting.Source.FLAG);
    }

    private boolean mentions(String message, Setting setting) {
        String name = setting.name();
        if (name.equals(Schema.PASSWORD)) {
            return hasWord(message, name);
        }
        return hasWord(message, "--" + name)
                || hasWord(message, "--" + name.replaceFirst("-.*", "-*"))
                || (!schema.isSwitch(name)
                        && setting.values().stream()
                                .anyMatch(value -> value.length() > 1 && hasWord(message, value)));
    }

    private static boolean hasWord(String message, String word) {
        return Pattern.compile("(?<![\\w-])" + Pattern.quote(word) + "(?![\\w-])")
                .matcher(message)
                .find();
    }

    private String defaultOf(String name, ArgSpec argument) {
        String help = String.join(" ", argument.description());
        int start = help.indexOf(DEFAULT);
        if (start < 0) {
            return schema.isSwitch(name) ? Schema.NO : "none";
        }
        return help.substring(start + DEFAULT.length()).replaceFirst("\\.$", "");
    }

    private static String line(String setting, String origin) {
        return KeyText.onOneLine(String.format(Locale.ROOT, "%-39s # %s", setting, origin));
    }
}
