package dev.logkv.server;

import dev.logkv.server.acl.CommandNames;

/** Gives the tests of other packages the names that ACL rules may use. */
public final class DeclaredNames {
    public static final CommandNames ALL = Commands.NAMES;

    private DeclaredNames() {}
}
