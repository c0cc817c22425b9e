package dev.logkv.cli.config;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.Spelling;
import dev.logkv.cli.record.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads a configuration file, and reports all of its bad lines at once. */
final class ConfigFile {

    /** The maximum file size: about ten times the size of a fully commented redis.conf. */
    private static final int BYTES_MAX = 1 << 20;

    private static final int PROBLEMS_MAX = 20;

    private final Schema schema;
    private final Streams streams;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final Set<String> redisOnly = new LinkedHashSet<>();

    private ConfigFile(Schema schema, Streams streams) {
        this.schema = schema;
        this.streams = streams;
    }

    /** Returns the settings by name. The file is read once, so it may be a pipe. */
    static Map<String, Setting> read(InputFile file, Schema schema, Streams streams)
            throws IOException {
        var reader = new ConfigFile(schema, streams);
        List<String> lines = text(file, streams).lines().toList();
        for (int i = 0; i < lines.size() && reader.problems.size() < PROBLEMS_MAX; i++) {
            try {
                if (!ConfigLine.isBlank(lines.get(i))) {
                    reader.add(ConfigLine.parse(lines.get(i)), file, i + 1);
                }
            } catch (IllegalArgumentException e) {
                reader.problems.add(file + ":" + (i + 1) + ": " + e.getMessage());
            }
        }
        return reader.finish(file);
    }

    static String text(InputFile file, Streams streams) throws IOException {
        file.bytes(); // checks that it exists
        byte[] content;
        try (InputStream in = file.open(streams)) {
            content = in.readNBytes(BYTES_MAX + 1);
        } catch (AccessDeniedException _) {
            throw CommandFailure.badInput("cannot read " + file + ": permission denied");
        }
        if (content.length > BYTES_MAX) {
            throw CommandFailure.badInput(
                    "the configuration file " + file + " is larger than 1 MiB");
        }
        String text = new String(TextInput.toUtf8(content), StandardCharsets.UTF_8);
        if (text.contains("\0")) {
            throw CommandFailure.badInput("the configuration file " + file + " is not text");
        }
        return text;
    }

    private void add(ConfigLine line, InputFile file, int number) {
        String name = line.name();
        if (!schema.has(name)) {
            if (!RedisDirectives.isWithoutSetting(name)) {
                throw new IllegalArgumentException(describeUnknown(name, line.hasValue(), schema));
            }
            redisOnly.add(name + " (" + number + ")");
            return;
        }
        String value = schema.isSwitch(name) && !line.hasValue() ? Schema.YES : line.value();
        if (value.contains("\ufffd")) {
            throw new IllegalArgumentException("the value is not Unicode; save the file as UTF-8");
        }
        Setting setting = schema.setting(name, value, Setting.Source.FILE, file + ":" + number);
        settings.merge(setting.name(), setting, (earlier, later) -> merge(earlier, later, number));
    }

    private Setting merge(Setting earlier, Setting later, int number) {
        if (schema.isRepeatable(later.name())) {
            return new Setting(
                    later.name(),
                    Stream.concat(earlier.values().stream(), later.values().stream()).toList(),
                    later.source(),
                    earlier.origin() + "," + number);
        }
        if (!earlier.values().equals(later.values())) {
            streams.say(later + ", which overrides " + earlier.origin());
        }
        return later;
    }

    static String describeUnknown(String name, boolean hasValue, Schema schema) {
        Optional<String> advice = RedisDirectives.advice(name);
        if (advice.isPresent()) {
            return "'" + name + "' is a directive of Redis; " + advice.get();
        }
        Optional<String> meant =
                Spelling.suggestion(name.replaceFirst("^logkv-", ""), schema.names());
        if (meant.isEmpty() && !hasValue) {
            // Do not echo the line: the user may have passed a password or key file by mistake.
            return "unknown setting";
        }
        return "unknown setting '%s'; %s"
                .formatted(
                        name,
                        meant.map(it -> "did you mean '" + it + "'?")
                                .orElse("see 'logkv serve --help'"));
    }

    private Map<String, Setting> finish(InputFile file) {
        if (!redisOnly.isEmpty()) {
            problems.add(
                    file
                            + ": remove the lines with these directives of Redis, which are not settings of LogKV (it always persists writes): "
                            + String.join(", ", redisOnly));
        }
        failIfAny(problems, streams);
        return settings;
    }

    /**
     * Fails if there are problems: prints all but the last, and throws the last as a usage error.
     */
    static void failIfAny(List<String> problems, Streams streams) {
        if (!problems.isEmpty()) {
            problems.subList(0, problems.size() - 1).forEach(streams::say);
            throw CommandFailure.usage(problems.getLast());
        }
    }
}
