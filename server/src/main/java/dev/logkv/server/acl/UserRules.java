package dev.logkv.server.acl;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of one user, from left to right. A word that is not understood may be a
 * password, so a message gives only its position.
 */
final class UserRules {
    private static final String HOW_TO_HASH =
            "write # and its SHA-256 hash instead, which this prints: printf %s 'PASSWORD' | sha256sum";

    private final CommandNames names;
    private final Set<String> hashes = new LinkedHashSet<>();
    private final List<Selector> selectors = new ArrayList<>(List.of(new Selector()));
    private boolean enabled;
    private boolean acceptsAnyPassword;

    /** The selector whose closing parenthesis is still to come. */
    private @Nullable Selector open;

    /** The number of the current rule, from 1 on. */
    private int position;

    private UserRules(CommandNames names) {
        this.names = names;
    }

    /**
     * Returns the user that some rules define.
     *
     * @throws IllegalArgumentException for the first rule that cannot be honored
     */
    static User parse(String name, List<String> rules, CommandNames names) {
        var user = new UserRules(names);
        rules.forEach(user::apply);
        if (user.open != null) {
            throw new IllegalArgumentException("a selector lacks its closing parenthesis");
        }
        return new User(name, user.enabled, user.acceptsAnyPassword, user.hashes, user.selectors);
    }

    private void apply(String rule) {
        position++;
        if (open != null) {
            applyInSelector(open, rule);
        } else if (rule.startsWith("(")) {
            selectors.add(new Selector());
            applyInSelector(selectors.getLast(), rule.substring(1));
        } else if (!applyToUser(rule) && !selectors.getFirst().apply(rule, names)) {
            throw invalid(
                    "is not a known rule, such as on, #HASH, +COMMAND, +@CATEGORY, ~KEYS, bucket~BUCKETS or &CHANNELS");
        }
    }

    private void applyInSelector(Selector selector, String word) {
        open = word.endsWith(")") ? null : selector;
        String rule = open == null ? word.substring(0, word.length() - 1) : word;
        if (!rule.isEmpty() && !selector.apply(rule, names)) {
            throw invalid("is in a selector, but not about commands, keys, buckets or channels");
        }
    }

    private boolean applyToUser(String rule) {
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "on" -> enabled = true;
            case "off" -> enabled = false;
            case "nopass" -> resetPasswords(true);
            case "resetpass" -> resetPasswords(false);
            case "clearselectors" -> selectors.subList(1, selectors.size()).clear();
            case "reset" -> {
                enabled = false;
                resetPasswords(false);
                selectors.clear();
                selectors.add(new Selector());
            }
            case "sanitize-payload", "skip-sanitize-payload" -> {} // only for RESTORE
            default -> {
                return applyPasswordRule(rule);
            }
        }
        return true;
    }

    private boolean applyPasswordRule(String rule) {
        switch (rule.charAt(0)) {
            case '>', '<' -> throw invalid("has a password in clear text; " + HOW_TO_HASH);
            case '#' -> {
                hashes.add(hash(rule));
                acceptsAnyPassword = false;
            }
            case '!' -> {
                if (!hashes.remove(hash(rule))) {
                    throw invalid("removes a password that the user does not have");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void resetPasswords(boolean acceptsAny) {
        hashes.clear();
        acceptsAnyPassword = acceptsAny;
    }

    private String hash(String rule) {
        if (!rule.matches(".\\p{XDigit}{64}")) {
            throw invalid(
                    "is not a SHA-256 hash of 64 hexadecimal digits; a comment needs a line of its own");
        }
        return rule.substring(1).toLowerCase(Locale.ROOT);
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("rule " + position + " after the name " + problem);
    }
}
