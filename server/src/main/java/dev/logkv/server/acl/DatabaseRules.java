package dev.logkv.server.acl;

import dev.logkv.server.command.Access;
import dev.logkv.server.command.Command;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The databases that a selector grants, in the syntax of Valkey 9.1. At first, these are all. */
final class DatabaseRules {
    private static final String PREFIX = "db=";

    /** Null for all. */
    private @Nullable Set<Integer> granted;

    /**
     * Replaces the databases by those of a rule in lower case. Returns false if it is no such rule.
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

    /** Returns why a request in a selected database is denied, or null. */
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
                .mapToObj(
                        database ->
                                new Denial(Denial.Reason.DATABASE, Integer.toString(database), 0))
                .findFirst()
                .orElse(null);
    }

    /** Returns the rule. It is empty for all databases, so that Redis can read it too. */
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
