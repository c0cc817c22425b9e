package dev.logkv.server.lane;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Group;
import dev.logkv.server.connection.Client;
import dev.logkv.server.resp.CommandException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One command of a client, with all that its handler may ask about that client. It is immutable, so
 * that another thread can rehearse it.
 *
 * @param seed that of its random choices
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Step(
        Command command,
        byte[][] arguments,
        @Nullable User user,
        int database,
        int nextScanSlot,
        boolean isInScript,
        boolean knowsRedis72,
        long seed)
        implements Caller {

    /**
     * Returns a command that has not begun, and whose seed is therefore unknown; or null if the
     * client may not run it.
     */
    static @Nullable Step ahead(Command command, byte[][] arguments, Client client, int database) {
        User user = client.session().user();
        try {
            return user == null || user.check(command, arguments, database) != null
                    ? null
                    : new Step(command, arguments, user, database, 0, false, false, 0);
        } catch (CommandException _) {
            return null; // its key count is wrong, which it reports itself when it runs
        }
    }

    /** Returns whether its handler uses nothing but its call, and can thus run on any thread. */
    boolean isRehearsable() {
        return command.usesOnlyItsCall();
    }

    /**
     * Returns whether a rehearsal usually finds more reads than the entries of its {@link #keys}.
     */
    boolean readsFurther() {
        return isRehearsable()
                && command.group() != Group.STRING
                && command.group() != Group.GENERIC;
    }

    /** Returns the Redis keys that it declares. */
    List<byte[]> keys() {
        return keysOf(command, arguments);
    }

    static List<byte[]> keysOf(Command command, byte[][] arguments) {
        try {
            return command.redisKeys().keysOf(arguments);
        } catch (CommandException _) {
            return List.of(); // the handler rejects the request
        }
    }

    @Override
    public boolean mayReadAllKeys(Command asking, byte[][] request) {
        return user != null && user.mayReadAllKeys(asking, request, database);
    }

    @Override
    public boolean maySeeBucket(byte[] name) {
        return user != null && user.maySeeBucket(name);
    }
}
