package dev.logkv.server.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a client authenticates with.
 *
 * @param user null for the default user
 */
public record Login(@Nullable String user, String password) {

    /**
     * Returns a login, or null if both arguments are null. A missing password becomes the empty
     * string, which suffices for a {@code nopass} user.
     */
    public static @Nullable Login of(@Nullable String user, @Nullable String password) {
        return user == null && password == null
                ? null
                : new Login(user, Objects.requireNonNullElse(password, ""));
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "Login[user=" + user + "]";
    }

    String[] command() {
        return user == null
                ? new String[] {"AUTH", password}
                : new String[] {"AUTH", user, password};
    }
}
