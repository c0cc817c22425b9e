package dev.logkv.server.connection;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Permission;

/** The {@link Caller} of a command that a connection has sent. */
public interface ClientCaller extends Caller {

    Client client();

    /** Returns the client's session, or on a shard thread a copy of it. */
    ClientSession session();

    @Override
    default int database() {
        return session().database();
    }

    @Override
    default boolean mayUseKeys(
            Command command, byte[][] request, byte[] prefix, Permission needed) {
        User user = session().user();
        return user != null && user.mayUseKeys(command, request, database(), prefix, needed);
    }

    @Override
    default boolean maySeeBucket(byte[] bucket) {
        User user = session().user();
        return user != null && user.maySeeBucket(bucket);
    }

    @Override
    default boolean knowsRedis72() {
        return session().libraryName().length > 0 && !isInScript();
    }
}
