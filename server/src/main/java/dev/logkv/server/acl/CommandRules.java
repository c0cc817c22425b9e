package dev.logkv.server.acl;

import dev.logkv.server.command.Category;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A list of rules that allow or deny commands. The last one that covers a request decides. */
final class CommandRules {

    /**
     * A rule that matches a category or, if that is null, a name. The name is a command, a
     * subcommand, or a command with its first argument, such as {@code select|0}.
     */
    private record Rule(boolean allows, String name, @Nullable Category category) {
        boolean covers(Command command, String called) {
            return category != null
                    ? command.categories().contains(category)
                    : called.equals(name) || called.startsWith(name + "|");
        }
    }

    private final List<Rule> rules = new ArrayList<>();

    /** Caches by command name whether the command is allowed regardless of its arguments. */
    private final Map<String, Boolean> verdicts = new ConcurrentHashMap<>();

    /** Whether commands that match no rule are allowed. */
    private boolean allowsOthers;

    /**
     * Appends a rule that starts with a plus or a minus. Must be called before the first request is
     * checked, because verdicts are cached.
     *
     * @throws IllegalArgumentException if the rule names no known command or category
     */
    void add(String rule, CommandNames names) {
        boolean allows = rule.startsWith("+");
        String name = rule.substring(1).toLowerCase(Locale.ROOT);
        Category category = name.startsWith("@") ? Category.named(name.substring(1)) : null;
        if (name.equals("@all")) {
            rules.clear();
            allowsOthers = allows;
        } else if (category != null
                || CommandNames.isEmptyCategory(name)
                || names.contains(name)
                || (allows && names.isWithArgument(name))) {
            // The new rule overrides an earlier one with the same name.
            rules.removeIf(earlier -> earlier.name().equals(name));
            rules.add(new Rule(allows, name, category));
        } else if (names.isWithArgument(name)) {
            throw new IllegalArgumentException(
                    "'"
                            + rule
                            + "' denies a command for a specific first argument; such rules can only allow (+), not deny (-)");
        } else {
            throw new IllegalArgumentException(
                    "'" + rule + "' names no " + (name.startsWith("@") ? "category" : "command"));
        }
    }

    boolean allowsAll() {
        return allowsOthers && rules.isEmpty();
    }

    boolean allows(Command command, byte[][] request) {
        if (allowsAll() || command.has(Flag.NO_AUTH)) {
            return true;
        }
        String name = command.name();
        Boolean verdict = verdicts.get(name);
        if (verdict == null) {
            verdict = decide(command, name);
            verdicts.put(name, verdict);
        }
        if (verdict || request.length == 1) {
            return verdict;
        }
        String argument =
                new String(
                        request[1],
                        0,
                        Math.min(request[1].length, AclFile.WORD_BYTES_MAX + 1),
                        StandardCharsets.UTF_8);
        return !argument.contains("|")
                && decide(command, name + "|" + argument.toLowerCase(Locale.ROOT));
    }

    String describe() {
        return (allowsOthers ? "+@all" : "-@all")
                + rules.stream()
                        .map(rule -> (rule.allows() ? " +" : " -") + rule.name())
                        .collect(Collectors.joining());
    }

    private boolean decide(Command command, String called) {
        for (Rule rule : rules.reversed()) {
            if (rule.covers(command, called)) {
                return rule.allows();
            }
        }
        return allowsOthers;
    }
}
