package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The commands that a client has queued since {@code MULTI}. A long transaction is packed into
 * large byte arrays, because one array per argument multiplies the memory of short commands.
 */
public final class Transaction implements Iterable<Transaction.Queued> {
    /** A queued command, whose arity has been checked. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Queued(Command command, byte[][] request) {}

    /** Packed commands. Each request is an argument count, then length-prefixed arguments. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Pack(List<Command> commands, byte[] requests) {}

    /** The latest commands are packed when they take this much memory. */
    private static final long PACK_BYTES = 64 << 10;

    private final List<Pack> packs = new ArrayList<>();
    private final List<Queued> latest = new ArrayList<>();
    private final Set<Command> kinds = new HashSet<>();
    private int size;
    private long packedBytes;
    private long latestBytes;
    private boolean failed;

    /** The database that the queued commands select last, or -1. */
    private int selected = -1;

    Transaction() {}

    @Override
    public Iterator<Queued> iterator() {
        if (packs.isEmpty()) {
            return latest.iterator();
        }
        // Unpack lazily, one pack at a time.
        Stream<List<Queued>> unpacked = packs.stream().map(Transaction::unpack);
        return Stream.concat(unpacked, Stream.of(latest)).flatMap(List::stream).iterator();
    }

    public int size() {
        return size;
    }

    /** Returns whether any queued command matches the predicate. */
    public boolean has(Predicate<Command> kind) {
        for (Command command : kinds) {
            if (kind.test(command)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a request was rejected instead of being queued. */
    public boolean hasFailed() {
        return failed;
    }

    public long bytes() {
        return packedBytes + latestBytes;
    }

    /** Returns the database in which the next queued command will run. */
    public int databaseAfter(int initial) {
        return selected < 0 ? initial : selected;
    }

    /**
     * Queues a command.
     *
     * @throws CommandException if the queue would exceed {@code bytesMax}
     */
    public void add(Command command, byte[][] request, long bytesMax) {
        if (failed) {
            return;
        }
        long requestBytes = RequestParser.heapBytes(request);
        if (bytes() + requestBytes > bytesMax) {
            throw CommandException.tooLarge("the transaction", bytesMax);
        }
        if (latestBytes >= PACK_BYTES) {
            pack();
        }
        latest.add(new Queued(command, request));
        latestBytes += requestBytes;
        kinds.add(command);
        size++;
        if (command.has(Flag.SELECTS_DATABASE)) {
            selected = command.databases().of(request).findFirst().orElse(selected);
        }
    }

    public void fail() {
        failed = true;
        packs.clear();
        latest.clear();
        kinds.clear();
        size = 0;
        packedBytes = 0;
        latestBytes = 0;
    }

    private void pack() {
        int length = 0;
        for (Queued queued : latest) {
            length += Varints.length(queued.request().length);
            for (byte[] argument : queued.request()) {
                length += Varints.prefixedLength(argument);
            }
        }
        ByteBuffer requests = ByteBuffer.allocate(length);
        for (Queued queued : latest) {
            Varints.put(requests, queued.request().length);
            for (byte[] argument : queued.request()) {
                Varints.putPrefixed(requests, argument);
            }
        }
        packs.add(new Pack(latest.stream().map(Queued::command).toList(), requests.array()));
        packedBytes += length + (long) latest.size() * Integer.BYTES;
        latest.clear();
        latestBytes = 0;
    }

    private static List<Queued> unpack(Pack pack) {
        ByteBuffer requests = ByteBuffer.wrap(pack.requests());
        var queue = new ArrayList<Queued>(pack.commands().size());
        for (Command command : pack.commands()) {
            byte[][] request = new byte[(int) Varints.get(requests)][];
            Arrays.setAll(request, _ -> Varints.getPrefixed(requests));
            queue.add(new Queued(command, request));
        }
        return queue;
    }
}
