package dev.logkv.server.acl;

import dev.logkv.server.command.Access;
import dev.logkv.server.command.Command;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The databases that a {@link Selector} grants (by default, all), in Valkey 9.1's syntax. */
final class DatabaseRules {
    private static final String PREFIX = "db=";

    /** The granted database numbers, or null if all databases are granted. */
    private @Nullable Set<Integer> granted;

    /**
     * Sets the granted databases from a lowercase rule. Returns false if the rule is not a valid
     * database rule.
     */
    boolean apply(String rule) {
        switch (rule) {
            case "alldbs" -> granted = null;
            case "resetdbs" -> granted = Set.of();
            default -> {
                return rule.startsWith(PREFIX)
                        && grant(List.of(rule.substring(PREFIX.length()).split(",", -1)));
            }
        }
        return true;
    }

    boolean grantsAll() {
        return granted == null;
    }

    /** Returns a denial if the request uses a database that is not granted; otherwise null. */
    @Nullable Denial check(Command command, byte[][] request, int selected) {
        Set<Integer> allowed = granted;
        if (allowed == null) {
            return null;
        }
        boolean usesSelected = command.access().resource() == Access.Resource.KEYS;
        return IntStream.concat(
                        usesSelected ? IntStream.of(selected) : IntStream.empty(),
                        command.databases().of(request))
                .filter(database -> !allowed.contains(database))
                .mapToObj(database ->
                        new Denial(Denial.Reason.DATABASE, Integer.toString(database), 0))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the grant as an ACL rule. The result is empty if all databases are granted, so that
     * Redis, which has no database rules, can read the saved file.
     */
    String describe() {
        if (granted == null) {
            return "";
        }
        return granted.isEmpty()
                ? "resetdbs"
                : granted.stream()
                        .sorted()
                        .map(String::valueOf)
                        .collect(Collectors.joining(",", PREFIX, ""));
    }

    private boolean grant(List<String> numbers) {
        if (!numbers.stream().allMatch(number -> number.matches("\\d{1,9}"))) {
            return false;
        }
        granted = numbers.stream().map(Integer::valueOf).collect(Collectors.toUnmodifiableSet());
        return true;
    }
}
