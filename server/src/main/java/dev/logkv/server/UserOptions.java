package dev.logkv.server;

import dev.logkv.server.acl.UserSource;
import dev.logkv.server.client.Login;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A server's users, and its own login at another node. Null means not given.
 *
 * @param password the default user's
 */
record UserOptions(@Nullable String password, @Nullable Path aclFile, @Nullable Login joinAs) {

    UserSource source(PortOptions ports) {
        return new UserSource(aclFile, Commands.NAMES, password, ports.exposedAddress());
    }

    /** Returns the login of a node that joins, and so is a client of a member. */
    @Nullable Login joinLogin() {
        return joinAs != null ? joinAs : Login.of(null, password);
    }

    /** Omits the passwords. */
    @Override
    public String toString() {
        return "UserOptions[aclFile=" + aclFile + "]";
    }
}
