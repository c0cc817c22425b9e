package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import org.jspecify.annotations.Nullable;

/**
 * A request's arguments, with all that has been resolved from them. It travels from the parser to
 * the handler, so that routing, lookups and admission do not repeat each other's work.
 */
public final class Parsed {
    private final byte[][] arguments;
    private final long heapBytes;
    private final long sentBytes;
    private @Nullable Command command;

    // The first key whose slot was needed.
    private byte @Nullable [] slotName;
    private int slot;

    private @Nullable AwaitedData awaited;

    /** Identifies the prefetch that has rehearsed it, if one has. */
    private long prefetch;

    /** Creates a request that is not part of a client's input. */
    public Parsed(byte[][] arguments) {
        this(arguments, 0);
    }

    /** Takes the arguments, and the size of the request as the client has sent it. */
    Parsed(byte[][] arguments, long sentBytes) {
        this.sentBytes = sentBytes;
        this.arguments = arguments;
        heapBytes = RequestParser.heapBytes(arguments);
    }

    public byte[][] arguments() {
        return arguments;
    }

    long heapBytes() {
        return heapBytes;
    }

    long sentBytes() {
        return sentBytes;
    }

    /** Returns its command, or fails if there is none. */
    public Command command(CommandTable commands) {
        if (command == null) {
            command = commands.find(arguments);
        }
        return command;
    }

    /** Returns its command, or null if admission will refuse its name or its arity. */
    public @Nullable Command validCommand(CommandTable commands) {
        try {
            CommandTable.checkArity(command(commands), arguments);
            return command;
        } catch (CommandException _) {
            return null;
        }
    }

    /** Returns the slot of one of its keys. */
    @SuppressWarnings("ReferenceEquality") // an equal name gets the same slot
    public int slotOf(byte[] name) {
        if (slotName == null) {
            slot = Slots.of(name);
            slotName = name;
        }
        return name == slotName ? slot : Slots.of(name);
    }

    /** Returns the data that the latest batched lookup has found missing from memory, or null. */
    public @Nullable AwaitedData awaited() {
        return awaited;
    }

    public void setAwaited(@Nullable AwaitedData data) {
        awaited = data;
    }

    /** Returns whether a prefetch, which has a positive number, is the first to see it. */
    public boolean isNewTo(long number) {
        prefetch = prefetch == 0 ? number : prefetch;
        return prefetch == number;
    }
}
