package dev.logkv.server.command;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a command. The handler reads its arguments, works on the keyspace and writes
 * exactly one reply. If it throws {@link CommandException}, its writes, events and partial reply
 * are undone, so it need not validate before it writes. Argument 0 is the command's name.
 */
public final class Call {

    private final Command command;
    private final byte[][] arguments;
    private final Caller caller;
    private final Keyspace keyspace;
    private final ReplyBuffer reply;
    private final @Nullable Key readyKey;
    private @Nullable Wait wait;
    private boolean isUnfinished;

    /**
     * Creates a call.
     *
     * @param readyKey the key that has ended the command's wait, or null on its first execution
     */
    public Call(
            Command command,
            byte[][] arguments,
            Caller caller,
            Keyspace keyspace,
            ReplyBuffer reply,
            @Nullable Key readyKey) {
        this.command = command;
        this.arguments = arguments;
        this.caller = caller;
        this.keyspace = keyspace;
        this.reply = reply;
        this.readyKey = readyKey;
    }

    public Command command() {
        return command;
    }

    public Caller caller() {
        return caller;
    }

    public ReplyBuffer reply() {
        return reply;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /** Returns the caller's selected database. */
    public Database database() {
        return keyspace.database(caller.database());
    }

    /**
     * Returns the current time in epoch milliseconds. It is the same for all commands of a round (a
     * batch of commands that commit together).
     */
    public long now() {
        return keyspace.now();
    }

    /** Looks up the key that an argument names. */
    public Item item(int index) {
        return database().item(arguments[index]);
    }

    /** Looks up the key that an argument names, and fails if it exists with another type. */
    public Item item(int index, Type type) {
        return database().item(arguments[index], type);
    }

    /** Looks up the key that an argument names, without its body; see {@link Item}. */
    public Item header(int index) {
        return database().header(arguments[index]);
    }

    /** Returns the number of arguments, including the name. */
    public int count() {
        return arguments.length;
    }

    /** Returns the whole request, which the caller must not modify. */
    public byte[][] request() {
        return arguments;
    }

    /** Returns an argument, or fails with a syntax error if the request ends before it. */
    public byte[] argument(int index) {
        if (index >= arguments.length) {
            throw CommandException.syntax();
        }
        return arguments[index];
    }

    /** Returns the arguments from an index on. */
    public List<byte[]> arguments(int from) {
        return arguments(from, arguments.length);
    }

    public List<byte[]> arguments(int from, int to) {
        return Arrays.asList(arguments).subList(from, to);
    }

    /** Returns an argument in upper case, for comparison with keywords. */
    public String keyword(int index) {
        return Text.excerpt(argument(index)).toUpperCase(Locale.ROOT);
    }

    public long integer(int index) {
        return Numbers.parseInteger(argument(index), Numbers.NOT_AN_INTEGER);
    }

    /**
     * Parses an integer, and fails with the given error if it is malformed or outside inclusive
     * bounds.
     */
    public long integer(int index, long min, long max, String error) {
        long value = Numbers.parseInteger(argument(index), error);
        if (value < min || value > max) {
            throw new CommandException(error);
        }
        return value;
    }

    /** Parses a count, which may be zero. */
    public long nonNegative(int index) {
        return integer(index, 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
    }

    public double real(int index) {
        return Numbers.parseDouble(argument(index), Numbers.NOT_A_FLOAT);
    }

    /** Parses the number of a database. */
    public Database database(int index, String malformed) {
        long number = Numbers.parseInteger(argument(index), malformed);
        if (number != (int) number) {
            throw new CommandException(
                    malformed.equals(Numbers.NOT_AN_INTEGER)
                            ? "ERR value is out of range, value must between -2147483648 and 2147483647"
                            : malformed);
        }
        if (number < 0 || number >= Keyspace.DATABASES) {
            throw new CommandException("ERR DB index is out of range");
        }
        return keyspace.database((int) number);
    }

    /** Fails in a cluster that has only database 0. */
    public void requireAllDatabases(String subject) {
        if (!keyspace.allowsAllDatabases()) {
            throw new CommandException("ERR " + subject + " is not allowed in cluster mode");
        }
    }

    /** Parses the timeout of a blocking command, which is in seconds, into milliseconds. */
    public long timeoutMillis(int index) {
        double millis =
                Math.ceil(
                        1000
                                * Numbers.parseDouble(
                                        argument(index),
                                        "ERR timeout is not a float or out of range"));
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        if (millis >= (double) (Long.MAX_VALUE - now())) {
            throw new CommandException("ERR timeout is out of range");
        }
        return (long) millis;
    }

    /**
     * Charges memory that the handler is about to allocate to the command's budget, and fails if
     * the budget is exceeded. Arguments, writes and the reply are charged automatically.
     */
    public void reserve(long bytes) {
        keyspace.overlay().budget().reserve(bytes);
    }

    /**
     * Returns whether the command, or the transaction or script that it is part of, has used half
     * of the limit for its writes or for its reply.
     */
    public boolean isHalfFull() {
        return keyspace.overlay().isHalfFull() || reply.isHalfFull();
    }

    /** Returns the first existing key of a list, or null. Fails if that key has another type. */
    public @Nullable Item firstExisting(List<byte[]> names, Type type) {
        for (byte[] name : names) {
            Item item = database().item(name, type);
            if (item.exists()) {
                return item;
            }
        }
        return null;
    }

    /**
     * Like {@link #firstExisting}, but asks to block the client if no key exists. After a null
     * result, the handler must still write a reply, which is sent only if the client cannot block,
     * as in a transaction. Otherwise the handler runs again once a key is ready, or the wait times
     * out with a null array.
     */
    public @Nullable Item awaitFirst(List<byte[]> names, Type type, long timeoutMillis) {
        Item item = firstExisting(readyKey == null ? names : List.of(readyKey.name()), type);
        if (item == null) {
            awaitAny(names, type, timeoutMillis);
        }
        return item;
    }

    /** Asks to block the client like {@link #awaitFirst}, even if a key exists. */
    public void awaitAny(List<byte[]> names, Type type, long timeoutMillis) {
        Wait.Condition condition = new Wait.OfType(type);
        await(names, _ -> condition, arguments, timeoutMillis);
    }

    /**
     * Asks to block the client until one of the given keys meets its condition. As with {@link
     * #awaitFirst}, the handler must still write a reply, in case the client cannot block.
     *
     * @param conditions maps an index in {@code names} to that key's condition, which must not be
     *     met yet. A repeated key keeps its first condition
     * @param request the request to run when a key is ready
     */
    public void await(
            List<byte[]> names,
            IntFunction<Wait.Condition> conditions,
            byte[][] request,
            long timeoutMillis) {
        reserve((long) names.size() * Wait.KEY_BYTES);
        var byKey = new HashMap<Key, Wait.Condition>();
        for (int i = 0; i < names.size(); i++) {
            byKey.putIfAbsent(new Key(caller.database(), names.get(i)), conditions.apply(i));
        }
        wait = new Wait(byKey, request, timeoutMillis);
    }

    /**
     * Asks to run the handler again after its writes have been committed. Its reply is discarded.
     * {@link Caller#mayContinueLater} must allow this.
     */
    public void continueLater() {
        isUnfinished = true;
    }

    public boolean isUnfinished() {
        return isUnfinished;
    }

    /** Returns the key that has ended the command's wait, or null on its first execution. */
    public @Nullable Key readyKey() {
        return readyKey;
    }

    /** Returns whether the command runs again, after a wait. */
    public boolean isResumed() {
        return readyKey != null;
    }

    /** Returns what {@link #await} wants to wait for, or null. */
    public @Nullable Wait requestedWait() {
        return wait;
    }

    /**
     * Runs an action after this command and any enclosing transaction or script have finished. The
     * action is dropped if the command is undone.
     */
    public void defer(Runnable action) {
        keyspace.events().add(new KeyEvent.Deferred(action));
    }
}
