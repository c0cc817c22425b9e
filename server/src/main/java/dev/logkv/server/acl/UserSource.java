package dev.logkv.server.acl;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where a server's users come from. Thread-safe.
 *
 * <p>The default user is the file's, or else an unrestricted one with the password. Without either
 * it is off if there is a file, and needs no password if there is none.
 */
public final class UserSource {

    /** Neither a file nor a password. */
    public static final UserSource OPEN = new UserSource(null, CommandNames.NONE, null, null);

    private final @Nullable Path file;
    private final CommandNames names;
    private final @Nullable User passwordUser;
    private final @Nullable String exposedAddress;

    /**
     * Creates a source.
     *
     * @param names what the file's rules may name
     * @param password the default user's
     * @param exposedAddress where other machines can connect without a certificate, if anywhere.
     *     Every user then needs a password
     */
    public UserSource(
            @Nullable Path file,
            CommandNames names,
            @Nullable String password,
            @Nullable String exposedAddress) {
        this.file = file;
        this.names = names;
        this.exposedAddress = exposedAddress;
        passwordUser =
                password == null
                        ? null
                        : User.unrestricted(
                                "#" + Users.hash(password.getBytes(StandardCharsets.UTF_8)));
    }

    public boolean hasFile() {
        return file != null;
    }

    /**
     * Reads the file, if there is one.
     *
     * @throws IllegalArgumentException if it is malformed, or the users are not safe to serve
     * @throws UncheckedIOException if it cannot be read
     */
    public Users read() {
        if (file == null) {
            if (passwordUser == null && exposedAddress != null) {
                throw new IllegalArgumentException(exposure());
            }
            return new Users(
                    List.of(), Objects.requireNonNullElse(passwordUser, User.UNRESTRICTED));
        }
        List<User> users = AclFile.read(file, names, this::check);
        if (users.isEmpty() && passwordUser == null) {
            throw new IllegalArgumentException("the ACL file " + file + " defines no user");
        }
        return new Users(
                users,
                passwordUser != null
                        ? passwordUser
                        : UserRules.parse(User.DEFAULT_NAME, List.of("off"), names));
    }

    private void check(User user) {
        if (passwordUser != null && user.name().equals(User.DEFAULT_NAME)) {
            throw new IllegalArgumentException(
                    "the server's password already defines the user 'default'; remove this line, or start the server without a password");
        }
        if (exposedAddress != null && user.isOpen()) {
            throw new IllegalArgumentException(
                    "the user '" + user.name() + "' is on with nopass, but " + exposure());
        }
    }

    private String exposure() {
        return "listening on "
                + exposedAddress
                + " requires a password or mutual TLS, because other machines can reach it; on a private network, --allow-no-password (allowNoPassword) removes this requirement";
    }
}
