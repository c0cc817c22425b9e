package dev.logkv.server.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a client authenticates with.
 *
 * @param user null for the default user
 */
public record Login(@Nullable String user, String password) {

    /** Returns null if neither is given. A user with {@code nopass} needs no password. */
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
