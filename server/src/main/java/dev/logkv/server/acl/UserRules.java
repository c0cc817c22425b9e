package dev.logkv.server.acl;

import dev.logkv.server.resp.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link User} by applying ACL rules from left to right. Error messages give only the
 * position of an unrecognized rule, because its text may be a password.
 */
final class UserRules {
    private final String name;
    private final CommandNames names;
    private final Set<String> hashes = new LinkedHashSet<>();
    private final List<Selector> selectors = new ArrayList<>(List.of(new Selector()));
    private boolean enabled;
    private boolean acceptsAnyPassword;

    /** The selector whose closing parenthesis is still to come. */
    private @Nullable Selector open;

    /** The 1-based position of the current rule, for error messages. */
    private int position;

    /**
     * Starts with a user that is off, and has neither passwords nor permissions.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    UserRules(String name, CommandNames names) {
        if (name.matches("(?s)[<>#].*")) {
            throw new IllegalArgumentException("the user's name must precede the password");
        }
        if (!AclFile.isWord(name)) {
            throw new IllegalArgumentException(
                    "Usernames can't contain spaces or null characters, and must be visible UTF-8 text");
        }
        this.name = name;
        this.names = names;
    }

    /**
     * Applies the words of a line, and returns the user.
     *
     * @throws IllegalArgumentException for the first rule that cannot be honored
     */
    User apply(List<String> words) {
        for (String word : words) {
            position++;
            applyWord(word);
        }
        return finish();
    }

    /**
     * Applies the arguments of {@code ACL SETUSER}, and returns the user. Unlike in a file, a
     * password may contain any bytes, and one argument may hold a whole selector.
     */
    User applyArguments(List<byte[]> arguments) {
        for (byte[] argument : arguments) {
            position++;
            String rule = new String(argument, StandardCharsets.UTF_8);
            if (open == null && isClearText(rule)) {
                applyWord(Text.of(argument));
            } else if (open != null || rule.startsWith("(")) {
                Stream.of(rule.split(" +")).forEach(this::applyIfWritable);
            } else {
                applyIfWritable(rule);
            }
        }
        return finish();
    }

    private User finish() {
        if (open != null) {
            throw new IllegalArgumentException("a selector lacks its closing parenthesis");
        }
        position = 0;
        return new User(name, enabled, acceptsAnyPassword, hashes, selectors);
    }

    /** Applies a rule, or throws if the rule could not be saved in an ACL file. */
    private void applyIfWritable(String rule) {
        if (AclFile.isWord(rule) && !isClearText(rule)) {
            applyWord(rule);
        } else if (!rule.isEmpty()) {
            throw invalid(
                    "has a space, an invisible character, invalid UTF-8 or a misplaced password");
        }
    }

    private void applyWord(String rule) {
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
        // A pattern must not end in a parenthesis. ACL SAVE writes a selector's patterns before its
        // commands, so ACL LOAD would take that parenthesis for the selector's end.
        if (rule.endsWith(")")) {
            throw invalid(
                    "is in a selector, and has a parenthesis too many; in a pattern, write [)]");
        }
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
            // Accepted but ignored. In Redis, these rules affect only RESTORE.
            case "sanitize-payload", "skip-sanitize-payload" -> {}
            default -> {
                return applyPasswordRule(rule);
            }
        }
        return true;
    }

    private boolean applyPasswordRule(String rule) {
        switch (rule.charAt(0)) {
            case '#', '>' -> {
                hashes.add(hash(rule));
                acceptsAnyPassword = false;
            }
            case '!', '<' -> {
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
        if (isClearText(rule)) {
            return Users.hash(Text.bytes(rule.substring(1)));
        }
        if (!rule.matches(".\\p{XDigit}{64}")) {
            throw invalid(
                    "is not a SHA-256 hash of 64 hexadecimal digits; a comment needs a line of its own");
        }
        return rule.substring(1).toLowerCase(Locale.ROOT);
    }

    private static boolean isClearText(String rule) {
        return rule.startsWith(">") || rule.startsWith("<");
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("rule " + position + " after the name " + problem);
    }
}
