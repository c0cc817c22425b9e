package dev.logkv.server.lane;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Permission;
import dev.logkv.server.connection.Client;
import dev.logkv.server.keyspace.CommandTrace;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command with a copy of the client state that its handler may query. It is immutable, so that
 * another thread can <i>rehearse</i> the command: dry-run it to load its data into the cache.
 *
 * @param seed the seed for the command's random choices
 * @param isRehearsal false for a deferred read, whose reply the client gets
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
        long seed,
        boolean isRehearsal)
        implements Caller {

    /**
     * Returns the step for a queued command, or null if the client may not run the command. The
     * seed is 0, because the real seed is chosen only when the command runs.
     */
    static @Nullable Step ahead(Command command, byte[][] arguments, Client client, int database) {
        User user = client.session().user();
        try {
            return user == null || user.check(command, arguments, database) != null
                    ? null
                    : new Step(command, arguments, user, database, 0, false, false, 0, true);
        } catch (CommandException _) {
            // The key count is invalid. The command reports that error when it runs.
            return null;
        }
    }

    /**
     * Returns whether the command's handler uses nothing but its call, and can thus run on any
     * thread.
     */
    boolean isRehearsable() {
        return command.usesOnlyItsCall();
    }

    /**
     * Returns whether the command usually reads more than its {@link #keys}' own entries, such as
     * collection elements, so that a rehearsal is worthwhile.
     */
    boolean readsFurther() {
        return isRehearsable()
                && command.group() != Group.STRING
                && command.group() != Group.GENERIC;
    }

    /** Runs the handler on a private keyspace, and discards its events. */
    void run(Keyspace own, ReplyBuffer reply, @Nullable Key readyKey) {
        var _ = own.switchTo(new CommandTrace(seed));
        command.run(new Call(command, arguments, this, own, reply, readyKey));
    }

    /** Returns the Redis keys among the command's arguments. */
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
    public boolean mayUseKeys(Command asking, byte[][] request, byte[] prefix, Permission needed) {
        return user != null && user.mayUseKeys(asking, request, database, prefix, needed);
    }

    @Override
    public boolean maySeeBucket(byte[] name) {
        return user != null && user.maySeeBucket(name);
    }

    @Override
    public boolean mayContinueLater() {
        return isRehearsal;
    }

    @Override
    public void changeMemory(Runnable change, Runnable undo) {
        if (!isRehearsal) {
            change.run();
        }
    }
}
