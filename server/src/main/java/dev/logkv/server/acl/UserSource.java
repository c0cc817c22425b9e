package dev.logkv.server.acl;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Loads, validates and saves a server's users, which come from an ACL file or from the server's
 * options. Thread-safe.
 *
 * <p>An explicit definition of the default user takes precedence. Otherwise the server's password
 * creates an unrestricted default user. Without a password, the default user is disabled if there
 * is an ACL file, and open to every client if there is no file.
 */
public final class UserSource {

    /** The source for a server with neither an ACL file nor a password. */
    public static final UserSource OPEN =
            new UserSource(null, List.of(), CommandNames.NONE, null, null);

    private final @Nullable Path file;
    private final List<User> given;
    private final CommandNames names;
    private final @Nullable User passwordUser;
    private final @Nullable String exposedAddress;

    /**
     * The default user if the file does not define it: unrestricted if the server has a password,
     * and otherwise disabled.
     */
    private final User implicitDefault;

    /**
     * Creates a source.
     *
     * @param given the users of a server without a file
     * @param names the command names that rules may use
     * @param password the default user's password, or null
     * @param exposedAddress an address at which other machines can connect without a certificate,
     *     or null. If set, every enabled user needs a password
     */
    public UserSource(
            @Nullable Path file,
            List<User> given,
            CommandNames names,
            @Nullable String password,
            @Nullable String exposedAddress) {
        if (file != null && !given.isEmpty()) {
            throw new IllegalArgumentException(
                    "users are defined both in the settings and by an ACL file; move them all into that file");
        }
        this.file = file;
        this.given = given;
        this.names = names;
        this.exposedAddress = exposedAddress;
        passwordUser =
                password == null
                        ? null
                        : User.unrestricted(
                                "#" + Users.hash(password.getBytes(StandardCharsets.UTF_8)));
        implicitDefault =
                passwordUser != null
                        ? passwordUser
                        : User.of(User.DEFAULT_NAME, null, List.of(), names);
    }

    public boolean hasFile() {
        return file != null;
    }

    /**
     * Returns the configured users, reading the ACL file if there is one.
     *
     * @throws IllegalArgumentException if the file is malformed, or a user lacks a required
     *     password
     * @throws UncheckedIOException if the file cannot be read
     */
    public Users read() {
        if (file == null) {
            given.forEach(this::check);
            var users =
                    new Users(given, Objects.requireNonNullElse(passwordUser, User.UNRESTRICTED));
            if (users.defaultUser().isOpen() && exposedAddress != null) {
                throw new IllegalArgumentException(exposure());
            }
            return users;
        }
        List<User> users = AclFile.read(file, names, this::check);
        if (users.isEmpty() && passwordUser == null) {
            throw new IllegalArgumentException("the ACL file " + file + " defines no user");
        }
        return new Users(users, implicitDefault);
    }

    /**
     * Returns a copy of {@code users} with the rules of {@code ACL SETUSER} applied to the named
     * user.
     *
     * @throws IllegalArgumentException if a rule is invalid, or the user lacks a required password
     */
    public Users change(Users users, byte[] name, List<byte[]> rules) {
        if (name.length > AclFile.WORD_BYTES_MAX) {
            throw new IllegalArgumentException("the name is longer than 16 KiB");
        }
        User user =
                User.of(new String(name, StandardCharsets.UTF_8), users.find(name), rules, names);
        checkExposure(user);
        return users.with(user);
    }

    /**
     * Writes the ACL file. An implicit default user is omitted, so that the server's password
     * option can still be set or changed later.
     *
     * @throws IllegalArgumentException if {@link #read} would refuse the file
     * @throws UncheckedIOException if it cannot be written
     */
    public void write(Users users) {
        List<User> saved =
                users.all().stream().filter(user -> !user.equals(implicitDefault)).toList();
        saved.forEach(this::check);
        AclFile.write(Objects.requireNonNull(file), saved);
    }

    /**
     * Fails if a user named default lacks the server's password, or if a user needs no password on
     * an exposed address.
     */
    private void check(User user) {
        if (passwordUser != null
                && user.name().equals(User.DEFAULT_NAME)
                && !user.hashes().containsAll(passwordUser.hashes())) {
            throw new IllegalArgumentException(
                    "the server's password already defines the user 'default', whose rules lack that password; put it in the place of any former password there, or start the server without a password");
        }
        checkExposure(user);
    }

    private void checkExposure(User user) {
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
