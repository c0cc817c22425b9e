package dev.logkv.server.acl;

import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.Text;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All users of a server, among which is the default user. Immutable and thread-safe. */
public final class Users {

    /**
     * A dummy hash that matches no password. It is checked for users that are unknown or have no
     * password, so that the duration of a login does not reveal these cases.
     */
    private static final List<String> NO_HASHES = List.of("-".repeat(64));

    private final Map<String, User> byName = new TreeMap<>();

    /**
     * Creates the set of users. If {@code users} has no default user, {@code fallback} becomes the
     * default user.
     */
    Users(Collection<User> users, User fallback) {
        byName.put(fallback.name(), fallback);
        users.forEach(user -> byName.put(user.name(), user));
    }

    /** Returns the users in the order of their names. */
    public Collection<User> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** Returns a copy in which the given user is added or replaced. */
    Users with(User user) {
        var changed = new Users(all(), defaultUser());
        changed.byName.put(user.name(), user);
        return changed;
    }

    /** Returns a copy without the given users. The default user always remains. */
    public Users without(Set<User> removed) {
        return new Users(
                all().stream().filter(user -> !removed.contains(user)).toList(), defaultUser());
    }

    public User defaultUser() {
        return Objects.requireNonNull(byName.get(User.DEFAULT_NAME));
    }

    /** Returns the user for unauthenticated connections, or null if authentication is required. */
    public @Nullable User anonymous() {
        return defaultUser().isOpen() ? defaultUser() : null;
    }

    public @Nullable User find(String name) {
        return byName.get(name);
    }

    /** Returns the user whose name a client has sent, or null. */
    public @Nullable User find(byte[] name) {
        return name.length > AclFile.WORD_BYTES_MAX
                ? null
                : find(new String(name, StandardCharsets.UTF_8));
    }

    /**
     * Returns the user if it is enabled and the password is right, and otherwise null. Hashes are
     * compared in constant time, even for an unknown or disabled user.
     */
    public @Nullable User authenticate(byte[] name, byte[] password) {
        User user = find(name);
        byte[] attempt = Text.bytes(hash(password));
        boolean matches = user != null && user.acceptsAnyPassword();
        for (String hash : user == null || user.hashes().isEmpty() ? NO_HASHES : user.hashes()) {
            matches |= MessageDigest.isEqual(attempt, Text.bytes(hash));
        }
        return matches && user != null && user.isEnabled() ? user : null;
    }

    static String hash(byte[] password) {
        return HexFormat.of().formatHex(Names.sha256(password));
    }
}
