package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request: its arguments, and cached results such as its command and hash slot. The same
 * object passes through routing, the batched key lookups and admission, so that these stages do not
 * repeat each other's work.
 */
public final class Parsed {
    private final byte[][] arguments;
    private final long heapBytes;
    private final long sentBytes;
    private @Nullable Command command;

    // The first key passed to slotOf, and its cached hash slot.
    private byte @Nullable [] slotName;
    private int slot;

    private @Nullable AwaitedData awaited;

    /**
     * The number that identifies the first prefetch to cover this request, or 0 if no prefetch has
     * covered it; see {@link #isNewTo}.
     */
    private long prefetch;

    /** Creates a request that is not part of a client's input. */
    public Parsed(byte[][] arguments) {
        this(arguments, 0);
    }

    /**
     * Creates a request that a client has sent.
     *
     * @param sentBytes the size of the request on the wire
     */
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

    /** Returns the request's command, or throws {@link CommandException} if the name is unknown. */
    public Command command(CommandTable commands) {
        if (command == null) {
            command = commands.find(arguments);
        }
        return command;
    }

    /** Returns the request's command, or null if its name or argument count is invalid. */
    public @Nullable Command validCommand(CommandTable commands) {
        try {
            CommandTable.checkArity(command(commands), arguments);
            return command;
        } catch (CommandException _) {
            return null;
        }
    }

    /** Returns the hash slot of one of the request's keys. */
    @SuppressWarnings("ReferenceEquality") // == only detects the cached key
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

    /**
     * Assigns this request to a prefetch, and returns false if an earlier prefetch has already
     * covered it. A prefetch loads the data of a client's queued requests after a cache miss.
     *
     * @param number the positive number that identifies the prefetch
     */
    public boolean isNewTo(long number) {
        prefetch = prefetch == 0 ? number : prefetch;
        return prefetch == number;
    }
}
