package dev.logkv.server.acl;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Permission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An ACL user: its name, password hashes and permissions. Immutable and thread-safe. */
public final class User {
    public static final String DEFAULT_NAME = "default";

    /** The default user of a server without a password, and the user of in-process sessions. */
    public static final User UNRESTRICTED = unrestricted("nopass");

    private final String name;
    private final boolean enabled;
    private final boolean acceptsAnyPassword;
    private final List<String> hashes;
    private final List<Selector> selectors;
    private final boolean unrestricted;

    User(
            String name,
            boolean enabled,
            boolean acceptsAnyPassword,
            Collection<String> hashes,
            List<Selector> selectors) {
        this.name = name;
        this.enabled = enabled;
        this.acceptsAnyPassword = acceptsAnyPassword;
        this.hashes = List.copyOf(hashes);
        this.selectors = List.copyOf(selectors);
        unrestricted = selectors.getFirst().allowsEverything();
    }

    /** Returns a default user with all permissions. */
    static User unrestricted(String passwordRule) {
        return new UserRules(DEFAULT_NAME, CommandNames.NONE)
                .apply(List.of("on", passwordRule, "~*", "bucket~*", "&*", "+@all"));
    }

    /**
     * Returns the user that the arguments of {@code ACL SETUSER} define.
     *
     * @param earlier the user to which the rules are added, or null
     * @throws IllegalArgumentException if the name or a rule is invalid. The message never contains
     *     a password
     */
    public static User of(
            String name, @Nullable User earlier, List<byte[]> rules, CommandNames names) {
        var user = new UserRules(name, names);
        if (earlier != null) {
            // Copy the earlier user by parsing its rules again. Its selectors must not be modified,
            // because other threads read them.
            var _ = user.apply(Stream.of(earlier.describe().split(" ")).skip(2).toList());
        }
        return user.applyArguments(rules);
    }

    public String name() {
        return name;
    }

    public boolean isEnabled() {
        return enabled;
    }

    public boolean acceptsAnyPassword() {
        return acceptsAnyPassword;
    }

    /** Returns the SHA-256 hashes of the passwords, in hexadecimal. */
    public List<String> hashes() {
        return hashes;
    }

    /**
     * Returns the selectors (independent permission sets). The first is the root selector, which
     * has the rules outside parentheses.
     */
    public List<Selector> selectors() {
        return selectors;
    }

    public boolean isUnrestricted() {
        return unrestricted;
    }

    /**
     * Returns why a request with a valid arity is denied, or null if any selector allows it.
     *
     * @param database the client's selected database
     * @throws CommandException if its keys must be checked, but cannot be found
     */
    public @Nullable Denial check(Command command, byte[][] request, int database) {
        if (unrestricted) {
            return null;
        }
        Denial reported = null;
        for (Selector selector : selectors) {
            Denial denial = selector.check(command, request, database);
            if (denial == null) {
                return null;
            }
            if (reported == null || denial.isMoreSpecificThan(reported)) {
                reported = denial;
            }
        }
        return reported;
    }

    /** Returns whether a request may use all keys that begin with a prefix, which may be empty. */
    public boolean mayUseKeys(
            Command command, byte[][] request, int database, byte[] prefix, Permission needed) {
        return any(selector ->
                selector.keys().grantsUnder(prefix, needed)
                        && selector.check(command, request, database) == null);
    }

    public boolean maySeeKey(byte[] key) {
        return unrestricted || any(selector -> selector.keys().grants(key, Permission.ANY));
    }

    public boolean maySeeBucket(byte[] bucket) {
        return any(selector -> selector.buckets().grants(bucket, Permission.ANY));
    }

    public boolean maySubscribe(byte[] channel, boolean isPattern) {
        return any(selector -> selector.grantsChannel(channel, isPattern));
    }

    /** Returns the user's ACL flags, such as {@code on} and {@code nopass}. */
    public List<String> flags() {
        String state = enabled ? "on" : "off";
        return acceptsAnyPassword ? List.of(state, "nopass") : List.of(state);
    }

    /** Returns a line of an ACL file that defines the same user. */
    public String describe() {
        var words = new ArrayList<>(List.of("user", name));
        words.addAll(flags());
        hashes.forEach(hash -> words.add("#" + hash));
        words.add(selectors.getFirst().describe());
        selectors.stream().skip(1).forEach(selector -> words.add("(" + selector.describe() + ")"));
        return String.join(" ", words);
    }

    /** Returns whether a client can act as this user without knowing a password. */
    public boolean isOpen() {
        return enabled && acceptsAnyPassword;
    }

    private boolean any(Predicate<Selector> condition) {
        return selectors.stream().anyMatch(condition);
    }
}
