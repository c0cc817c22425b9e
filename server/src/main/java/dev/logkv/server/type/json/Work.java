package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.storage.Budget;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the memory and the scanning of one command. The scan limit grows with each document, so
 * that it stops a path whose matches multiply, but no pass over a large document.
 */
final class Work {
    /** The bytes that any command may scan. */
    private static final long BASE_BYTES = 32 << 20;

    /** How many times a command may scan its documents and its arguments. */
    private static final int PASSES = 32;

    /** The cost of looking at a value, in scanned bytes. */
    private static final int VISIT_BYTES = 8;

    private final Budget budget;
    private long bytesLeft = BASE_BYTES;

    /** The quoted names in the command's paths, if it may look for several in one object. */
    private final Set<ByteBuffer> names = new HashSet<>(0);

    private final BitSet nameLengths = new BitSet(0);
    private boolean repeatsLookups;
    private final Set<Bytes> opened = new HashSet<>(0);

    Work(Keyspace keyspace) {
        budget = keyspace.overlay().budget();
    }

    /** Raises the scan limit for a text of this length. */
    void open(int length) {
        bytesLeft += (long) PASSES * length;
    }

    /** Raises the scan limit for a stored document, unless it is large and has raised it before. */
    void open(Item document) {
        if (document.isInline() || opened.add(new Bytes(document.name()))) {
            open((int) document.size());
        }
    }

    /**
     * Lets the next {@link #open(Item)} of a document raise the scan limit again. A write that
     * depends on the command's earlier writes to that document must scan it again.
     */
    void noteRewrite(Bytes key) {
        opened.remove(key);
    }

    /** Notes that the command may look into a container more than once, by the names of a path. */
    void expectLookups(Path path) {
        repeatsLookups = true;
        for (Selector step : path.steps()) {
            if ((step instanceof Selector.Descendants(Selector inner) ? inner : step)
                    instanceof Selector.Names(List<byte[]> quoted)) {
                for (byte[] name : quoted) {
                    names.add(ByteBuffer.wrap(name));
                    nameLengths.set(name.length);
                }
            }
        }
    }

    boolean repeatsLookups() {
        return repeatsLookups;
    }

    boolean hasNameOfLength(int length) {
        return nameLengths.get(length);
    }

    boolean hasName(ByteBuffer name) {
        return names.contains(name);
    }

    /** Counts a visit to a value, with the bytes that were scanned or copied for it. */
    void visit(long bytes) {
        bytesLeft -= VISIT_BYTES + bytes;
        if (bytesLeft < 0) {
            throw new CommandException(
                    "ERR the path visits too many values; nothing was changed. Use a narrower path");
        }
    }

    /** Counts memory that is about to be allocated. */
    void reserve(long bytes) {
        budget.reserve(bytes);
    }

    /** Runs a step whose reserved memory is garbage afterwards. */
    void briefly(Runnable step) {
        long before = budget.reservedBytes();
        step.run();
        budget.unreserve(budget.reservedBytes() - before);
    }
}
