package dev.logkv.server.acl;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where a server's users come from, and which users it accepts. Thread-safe.
 *
 * <p>The default user is the one that is defined, or else an unrestricted one with the password.
 * Without either it is off if there is a file, and needs no password if there is none.
 */
public final class UserSource {

    /** Neither a file nor a password. */
    public static final UserSource OPEN =
            new UserSource(null, List.of(), CommandNames.NONE, null, null);

    private final @Nullable Path file;
    private final List<User> given;
    private final CommandNames names;
    private final @Nullable User passwordUser;
    private final @Nullable String exposedAddress;

    /** The default user if the file does not define it: the password's, or one that is off. */
    private final User implicitDefault;

    /**
     * Creates a source.
     *
     * @param given the users of a server without a file
     * @param names what rules may name
     * @param password the default user's
     * @param exposedAddress where other machines can connect without a certificate, if anywhere.
     *     Every user then needs a password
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
     * Reads the file, if there is one.
     *
     * @throws IllegalArgumentException if it is malformed, or the users are not safe to serve
     * @throws UncheckedIOException if it cannot be read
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
     * Returns some users after {@code ACL SETUSER}.
     *
     * @throws IllegalArgumentException if a rule is invalid, or the user is not safe to serve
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
     * Writes the file. It omits an implicit default user, so that a password can still be added or
     * changed.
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
