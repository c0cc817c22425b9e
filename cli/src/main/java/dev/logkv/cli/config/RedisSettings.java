package dev.logkv.cli.config;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.config.RedisConf.Directive;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.SizeConverter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import picocli.CommandLine.TypeConversionException;

/**
 * Translates the arguments and configuration files of {@code redis-server} into LogKV's settings.
 * Each directive is applied, reported as unnecessary, or refused.
 */
public final class RedisSettings {

    private static final String MAX_DISK = "max-disk";
    private static final String JSON_TYPE = "json-type";
    private static final String STORE = "store";
    private static final String POLICY = "maxmemory-policy";
    private static final long MAX_DISK_MIB_MIN = 32;

    /** The directives that say where Redis's data is. */
    private static final Set<String> OF_FILES =
            Set.of("dbfilename", "appendfilename", "appenddirname");

    private final Schema schema;
    private final Path directory;
    private final Map<String, Directive> directives;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final Map<String, String> parameters = new LinkedHashMap<>();
    private final List<Directive> users = new ArrayList<>();
    private final List<String> unnecessary = new ArrayList<>();
    private final List<String> modules = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    RedisSettings(List<String> arguments, Schema schema, Streams streams) throws IOException {
        this.schema = schema;
        RedisConf conf = RedisConf.read(arguments, streams);
        directives = conf.directives();
        // LogKV 0.4.0 used only the last 'dir', without resolving it against earlier 'dir' lines.
        // Keep using a store that it created in that directory.
        Path last = Path.of(value("dir", ""));
        boolean isOld =
                Files.exists(last.resolve(STORE))
                        && Files.notExists(conf.directory().resolve(STORE));
        directory = isOld ? last : conf.directory();
        var problems = new ArrayList<String>();
        for (Directive directive : directives.values()) {
            try {
                add(directive);
            } catch (IllegalArgumentException e) {
                problems.add(directive.origin() + ": " + e.getMessage());
            }
        }
        ConfigFile.failIfAny(problems, streams);
    }

    /** Returns the value of a directive. */
    public String value(String name, String ifAbsent) {
        Directive directive = directives.get(name);
        return directive == null ? ifAbsent : directive.value();
    }

    /** Returns the directory of Redis's files, against which its relative paths are resolved. */
    public Path directory() {
        return directory.toAbsolutePath().normalize();
    }

    /**
     * Throws a specific error if the server probably lacks a password because a secret could not be
     * read. Call this only for a server that needs a password and has none.
     */
    public void checkSecretWasRead() {
        // set by the container image's start script
        String problem = System.getenv("_LOGKV_SECRET_PROBLEM");
        if (problem != null) {
            throw CommandFailure.usage("the server has no password, and " + problem);
        }
        if (value("requirepass", "absent").isEmpty()) {
            throw CommandFailure.usage(
                    "'requirepass' is empty, but other machines can reach this server, so clients must authenticate. "
                            + secretAdvice()
                            + ". If the service has no password, remove 'requirepass'");
        }
    }

    private static String secretAdvice() {
        return "If a shell command supplies the password, check that its variable is set, and that the user %s may read its file"
                .formatted(System.getProperty("user.name"));
    }

    /** Returns the directory of the store, unless LogKV's own settings name another. */
    public Path defaultStore() {
        return directory().resolve(STORE);
    }

    public boolean isAppendOnly() {
        return value("appendonly", "").equalsIgnoreCase(Schema.YES);
    }

    /** Returns the parameters to set with {@code CONFIG SET}. */
    public Map<String, String> parameters() {
        return parameters;
    }

    public boolean hasUsers() {
        return !users.isEmpty();
    }

    /**
     * Calls the action with the name and the ACL rules of each {@code user} directive. If the
     * action rejects a directive, the error says where that directive was given.
     */
    public void forEachUser(BiConsumer<String, List<String>> action) {
        for (Directive user : users) {
            List<String> words = user.values();
            try {
                action.accept(words.getFirst(), words.subList(1, words.size()));
            } catch (IllegalArgumentException e) {
                throw CommandFailure.usage(user.origin() + ": " + e.getMessage());
            }
        }
    }

    /** Returns log messages about the directives that were ignored or adapted. */
    public List<String> notes() {
        var lines = new ArrayList<>(notes);
        if (!unnecessary.isEmpty()) {
            lines.add(
                    "these settings of Redis are unnecessary and have no effect: "
                            + String.join(", ", unnecessary));
        }
        return lines;
    }

    /** Returns a warning about the modules that Redis would have loaded, if any. */
    public Optional<String> moduleWarning() {
        return modules.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "LogKV has no modules, so it refuses the commands and data of "
                                + String.join(", ", modules));
    }

    /** Returns the settings that the directives give, by name. */
    Map<String, Setting> settings() {
        return settings;
    }

    /**
     * Adds the defaults that make the server behave like Redis, and translates {@code maxmemory}.
     *
     * @param all the settings from all sources, which take precedence over these defaults
     */
    void complete(Map<String, Setting> all) {
        if (isOn(all, "scripts")) {
            // Redis never aborts a script, so use the highest time limit that LogKV accepts.
            all.putIfAbsent("script-time", setting("script-time", "1d", "redis-server"));
            if (!parameters.containsKey("lua-time-limit")) {
                parameters.putIfAbsent("busy-reply-threshold", "5000");
            }
        }
        if (isOn(all, JSON_TYPE)) {
            modules.removeIf(RedisDirectives::isBuiltInModule);
        }
        all.putIfAbsent("dir", setting("dir", STORE, "redis-server"));
        Directive memory = directives.get("maxmemory");
        Setting policy = all.get(POLICY);
        boolean evicts =
                policy != null && !policy.values().getFirst().equalsIgnoreCase("noeviction");
        long bytes = memory == null ? 0 : bytesOf(memory);
        if (memory != null && bytes > 0 && evicts && !all.containsKey(MAX_DISK)) {
            // Double the limit, because live data can fill only about half of max-disk.
            String size = Math.max(MAX_DISK_MIB_MIN, 2 * Math.ceilDiv(bytes, 1 << 20)) + "M";
            all.put(MAX_DISK, setting(MAX_DISK, size, memory.origin()));
            notes.add("'maxmemory' is applied as 'max-disk " + size + "', half of which is data");
        } else if (bytes > 0) {
            notes.add(
                    "'maxmemory' has no effect: the data is on disk, and 'max-disk' limits its size");
        } else if (evicts && settings.containsKey(POLICY) && !all.containsKey(MAX_DISK)) {
            all.remove(POLICY); // without a size limit, Redis would not evict either
            unnecessary.add(POLICY);
        }
    }

    private static long bytesOf(Directive memory) {
        try {
            return new SizeConverter().convert(memory.value().replaceFirst("(?<=\\d)[bB]$", ""));
        } catch (TypeConversionException e) {
            throw CommandFailure.usage(memory.origin() + ": " + e.getMessage());
        }
    }

    private void add(Directive directive) {
        String name = directive.name();
        String value = directive.value().toLowerCase(Locale.ROOT);
        String refusal = RedisDirectives.refusal(name, value);
        if (refusal != null) {
            throw new IllegalArgumentException("LogKV cannot apply '" + name + "'; " + refusal);
        }
        switch (name) {
            case "requirepass", Schema.PASSWORD -> {
                if (directive.values().size() != 1) {
                    throw new IllegalArgumentException(
                            "'" + name + "' needs exactly one value. " + secretAdvice());
                }
                if (value.isEmpty()) {
                    notes.add("'" + name + "' is empty, so it sets no password");
                } else {
                    set(directive, Schema.PASSWORD, directive.value());
                }
            }
            case "dir" -> set(directive, name, directory.resolve(STORE).toString());
            case "appendfsync" -> setIf(value.equals("always"), directive, "sync", Schema.YES);
            case "loglevel" -> setIf(value.equals("debug"), directive, "debug", Schema.YES);
            case "protected-mode" ->
                    setIf(
                            value.equals(Schema.YES),
                            new Directive(
                                    name, List.of(), "protected-mode in " + directive.origin()),
                            "allow-no-password",
                            Schema.NO);
            case "user" -> {
                if (directive.values().isEmpty()) {
                    throw new IllegalArgumentException("'user' needs a name");
                }
                if (directive.values().contains(">")) {
                    throw new IllegalArgumentException(
                            "'user' has an empty password. " + secretAdvice());
                }
                users.add(directive);
            }
            case "loadmodule" -> addModule(directive);
            case "unixsocketperm" ->
                    setIf(
                            directives.containsKey("unixsocket") && !value.equals("0"),
                            directive,
                            "unix-socket-mode",
                            value);
            case POLICY -> {
                String nearest = value.replaceFirst("-(lfu|lrm)$", "-lru");
                set(directive, name, nearest);
                if (!nearest.equals(value)) {
                    notes.add("the policy " + value + " is applied as " + nearest);
                }
            }
            case "save" -> {
                if (!value.matches("|\\d{1,18} \\d{1,18}( \\d{1,18} \\d{1,18}){0,99}")) {
                    throw new IllegalArgumentException("'save' needs pairs of seconds and changes");
                } else if (value.isEmpty()) {
                    notes.add("'save' is empty, but a restart keeps all data");
                }
            }
            case "appendonly" ->
                    notes.add(
                            "'appendonly' is unnecessary: LogKV always writes to disk, so a restart keeps all data");
            case "daemonize" -> {
                if (value.equals(Schema.YES)) {
                    notes.add(
                            "'daemonize' has no effect, so a script's next command waits for the server to end; start the server with '&'");
                } else {
                    unnecessary.add(name);
                }
            }
            case "maxmemory" -> {} // handled in complete(), once all settings are known
            default -> addOther(directive);
        }
    }

    /**
     * Notes a JSON module, and skips the others that Redis bundles, because a stock file loads them
     * even if no application uses them. Any other module was chosen by the user, and may be what
     * authenticates the clients.
     */
    private void addModule(Directive directive) {
        if (directive.values().isEmpty()) {
            throw new IllegalArgumentException("'loadmodule' needs a value");
        }
        String file = directive.values().getFirst().replaceFirst(".*/", "");
        if (!RedisDirectives.isBuiltInModule(file) && !RedisDirectives.isBundledModule(file)) {
            throw new IllegalArgumentException(
                    "LogKV cannot apply 'loadmodule " + file + "'; LogKV has no modules");
        }
        modules.add(file);
        // The search module also takes its settings as arguments.
        List<String> words = directive.values();
        for (int i = 1; i + 1 < words.size(); i++) {
            String name =
                    RedisDirectives.OF_SEARCH_ARGUMENTS.get(words.get(i).toUpperCase(Locale.ROOT));
            if (name != null && !directives.containsKey(name)) {
                add(new Directive(name, List.of(words.get(i + 1)), directive.origin()));
            }
        }
    }

    private void addOther(Directive directive) {
        String name = RedisDirectives.RENAMED.getOrDefault(directive.name(), directive.name());
        if (schema.has(name)) {
            boolean isBare = directive.values().isEmpty();
            if (isBare && !schema.isSwitch(name)) {
                throw new IllegalArgumentException("'" + directive.name() + "' needs a value");
            }
            String value = isBare ? Schema.YES : directive.value();
            boolean isPath = directive.name().matches("aclfile|unixsocket");
            setIf(
                    !value.isEmpty(),
                    directive,
                    name,
                    isPath ? directory.resolve(value).toString() : value);
        } else if (RedisDirectives.PARAMETERS.matcher(name).matches()) {
            if (!directive.value().matches("(?i)-?\\d{1,18}[kmg]?b?")) {
                throw new IllegalArgumentException("'" + name + "' needs a number");
            }
            parameters.put(name, directive.value());
        } else if (!OF_FILES.contains(name)) {
            if (!RedisDirectives.isUnnecessary(name)) {
                throw new IllegalArgumentException(
                        ConfigFile.describeUnknown(name, !directive.values().isEmpty(), schema));
            }
            unnecessary.add(name);
        }
    }

    private void setIf(boolean isNeeded, Directive directive, String name, String value) {
        if (isNeeded) {
            set(directive, name, value);
        } else {
            unnecessary.add(directive.name());
        }
    }

    private void set(Directive directive, String name, String value) {
        Setting setting = setting(name, value, directive.origin());
        settings.put(setting.name(), setting);
    }

    private Setting setting(String name, String value, String origin) {
        return schema.setting(name, value, Setting.Source.REDIS, origin);
    }

    private static boolean isOn(Map<String, Setting> all, String onByDefault) {
        Setting given = all.get(onByDefault);
        return given == null || given.values().contains(Schema.YES);
    }
}
