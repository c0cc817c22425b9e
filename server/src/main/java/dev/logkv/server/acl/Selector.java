package dev.logkv.server.acl;

import dev.logkv.server.command.Access;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Permission;
import dev.logkv.server.resp.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One permission set of a {@link User}: the allowed commands, and the databases, keys, buckets and
 * channels that they may use. Immutable once the user has been built.
 */
public final class Selector {
    private static final Pattern KEY_RULE =
            Pattern.compile("(bucket)?(?:%(R|W|RW|WR))?~(.*)", Pattern.CASE_INSENSITIVE);

    private final CommandRules commands = new CommandRules();
    private final DatabaseRules databases = new DatabaseRules();
    private final Patterns keys = new Patterns();
    private final Patterns buckets = new Patterns();
    private final Patterns channels = new Patterns();

    Selector() {}

    /** Returns the rules, keyed by the field names of the {@code ACL GETUSER} reply. */
    public Map<String, String> fields() {
        var fields = new LinkedHashMap<String, String>();
        fields.put("commands", commands.describe());
        fields.put("keys", keys.describe("", '~'));
        fields.put("channels", channels.describe("", '&'));
        if (!databases.grantsAll()) {
            fields.put("databases", databases.describe());
        }
        return fields;
    }

    /** Returns the bucket rules, which {@link #fields} omits because Redis has no such field. */
    public String bucketRules() {
        return buckets.describe("bucket", '~');
    }

    /**
     * Applies a rule. Returns false if it is not a command, database, key, bucket or channel rule.
     *
     * @throws IllegalArgumentException if it names an unknown command or category
     */
    boolean apply(String rule, CommandNames names) {
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "allcommands" -> commands.add("+@all", names);
            case "nocommands" -> commands.add("-@all", names);
            case "allkeys", "~*" -> keys.addAll();
            case "resetkeys" -> keys.clear();
            case "allbuckets", "bucket~*" -> buckets.addAll();
            case "resetbuckets" -> buckets.clear();
            case "allchannels", "&*" -> channels.addAll();
            case "resetchannels" -> channels.clear();
            case String word when word.startsWith("+") || word.startsWith("-") ->
                    commands.add(rule, names);
            case String word when word.startsWith("&") ->
                    channels.add(rule.substring(1), Permission.READ_WRITE);
            default -> {
                return databases.apply(rule.toLowerCase(Locale.ROOT)) || applyKeyRule(rule);
            }
        }
        return true;
    }

    boolean allowsEverything() {
        return commands.allowsAll()
                && databases.grantsAll()
                && keys.grantsAll()
                && buckets.grantsAll()
                && channels.grantsAll();
    }

    /** Returns why a request is denied, or null. */
    @Nullable Denial check(Command command, byte[][] request, int database) {
        if (!commands.allows(command, request)) {
            return new Denial(Denial.Reason.COMMAND, command.name(), 0);
        }
        Denial ofDatabase = databases.check(command, request, database);
        if (ofDatabase != null) {
            return ofDatabase;
        }
        Access access = command.access();
        return switch (access.resource()) {
            case NONE -> null;
            case KEYS -> checkKeys(access, request, keys, Denial.Reason.KEY);
            case BUCKETS -> checkKeys(access, request, buckets, Denial.Reason.BUCKET);
            case CHANNELS -> checkChannels(access.positions(), request, false);
            case CHANNEL_PATTERNS -> checkChannels(access.positions(), request, true);
        };
    }

    Patterns keys() {
        return keys;
    }

    Patterns buckets() {
        return buckets;
    }

    boolean grantsChannel(byte[] name, boolean isPattern) {
        return isPattern ? channels.grantsPattern(name) : channels.grants(name, Permission.ANY);
    }

    String describe() {
        return Stream.of(
                        keys.describe("", '~'),
                        bucketRules(),
                        channels.grantsAll() ? "" : "resetchannels",
                        channels.describe("", '&'),
                        databases.describe(),
                        commands.describe())
                .filter(rules -> !rules.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private boolean applyKeyRule(String rule) {
        Matcher parts = KEY_RULE.matcher(rule);
        if (!parts.matches()) {
            return false;
        }
        Permission permission =
                switch (Objects.requireNonNullElse(parts.group(2), "").toUpperCase(Locale.ROOT)) {
                    case "R" -> Permission.READ;
                    case "W" -> Permission.WRITE;
                    default -> Permission.READ_WRITE;
                };
        (parts.group(1) == null ? keys : buckets).add(parts.group(3), permission);
        return true;
    }

    private static @Nullable Denial checkKeys(
            Access access, byte[][] request, Patterns patterns, Denial.Reason reason) {
        if (patterns.grantsAll()) {
            return null;
        }
        List<byte[]> names = access.positions().keysOf(request);
        for (int i = 0; i < names.size(); i++) {
            if (!patterns.grants(names.get(i), access.permissions().of(request, i))) {
                return new Denial(reason, Text.excerpt(names.get(i)), i);
            }
        }
        return null;
    }

    private @Nullable Denial checkChannels(
            KeyPositions range, byte[][] request, boolean arePatterns) {
        for (int i = range.first(); i <= range.lastOf(request); i += range.step()) {
            if (!grantsChannel(request[i], arePatterns)) {
                return new Denial(Denial.Reason.CHANNEL, Text.excerpt(request[i]), i);
            }
        }
        return null;
    }
}
