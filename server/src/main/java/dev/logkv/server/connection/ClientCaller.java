package dev.logkv.server.connection;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;

/** The {@link Caller} of a command that a connection has sent. */
public interface ClientCaller extends Caller {

    Client client();

    @Override
    default int database() {
        return client().session().database();
    }

    @Override
    default boolean mayReadAllKeys(Command command, byte[][] request) {
        User user = client().session().user();
        return user != null && user.mayReadAllKeys(command, request, database());
    }

    @Override
    default boolean maySeeBucket(byte[] bucket) {
        User user = client().session().user();
        return user != null && user.maySeeBucket(bucket);
    }

    @Override
    default boolean knowsRedis72() {
        return client().session().libraryName().length > 0 && !isInScript();
    }
}
