package dev.logkv.server.type.hyperloglog;

import static dev.logkv.server.type.string.StringValue.PAGE_BYTES;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.hyperloglog.Registers.Outcome;
import dev.logkv.server.type.string.StringValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A copy of a key's HyperLogLog for one command: the header and the registers. Not thread-safe. */
final class Sketch {
    // The header. On disk: never change.
    static final int HEADER_BYTES = 16;
    private static final int MAGIC = 0x4c4c5948; // "HYLL"
    private static final int ENCODING_OFFSET = 4;
    private static final int COUNT_OFFSET = 8;
    private static final byte DENSE = 0;
    private static final byte SPARSE = 1;
    private static final long STALE = Long.MIN_VALUE;

    private final Item item;
    private final byte[] stored;
    private final ByteBuffer header;
    private Registers registers;

    /**
     * Reads a string, or fails the command if it is not a valid HyperLogLog. An absent key reads as
     * empty.
     */
    Sketch(Item item) {
        this.item = item;
        int bytesMax = HEADER_BYTES + SparseRegisters.VALID_BYTES_MAX;
        stored = new StringValue(item).read(0, (int) Math.min(item.size(), bytesMax));
        header =
                ByteBuffer.wrap(Arrays.copyOf(stored, HEADER_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        if (!item.exists()) {
            header.putInt(0, MAGIC).put(ENCODING_OFFSET, SPARSE);
            registers = new SparseRegisters();
            return;
        }
        byte encoding = header.get(ENCODING_OFFSET);
        boolean dense = encoding == DENSE && stored.length == HEADER_BYTES + DenseRegisters.BYTES;
        boolean sparse = encoding == SPARSE && stored.length >= HEADER_BYTES;
        if (header.getInt(0) != MAGIC || !(dense || sparse)) {
            throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        if (item.size() > bytesMax) {
            throw SparseRegisters.corrupt();
        }
        byte[] encoded = Arrays.copyOfRange(stored, HEADER_BYTES, stored.length);
        registers = dense ? new DenseRegisters(encoded) : new SparseRegisters(encoded);
    }

    Registers registers() {
        return registers;
    }

    /** Returns one byte per register. */
    byte[] ranks() {
        byte[] ranks = new byte[Registers.COUNT];
        registers.mergeInto(ranks);
        return ranks;
    }

    /** Adds an element, and returns whether a register has changed. */
    boolean add(byte[] element) {
        long hash = MurmurHash.of(element);
        int rank = Long.numberOfTrailingZeros(hash >>> Registers.INDEX_BITS) + 1;
        return raise((int) hash & (Registers.COUNT - 1), Math.min(rank, Registers.RANK_MAX));
    }

    /** Raises the registers to ranks, none of which may be lower. */
    void raiseAll(byte[] ranks) {
        if (registers instanceof DenseRegisters dense) {
            dense.setAll(ranks);
            return;
        }
        for (int i = 0; i < ranks.length; i++) {
            if (ranks[i] > 0) {
                raise(i, ranks[i]);
            }
        }
    }

    boolean isDense() {
        return registers instanceof DenseRegisters;
    }

    void makeDense() {
        if (!isDense()) {
            byte[] ranks = ranks();
            header.put(ENCODING_OFFSET, DENSE);
            registers = new DenseRegisters(new byte[DenseRegisters.BYTES]);
            raiseAll(ranks);
        }
    }

    /** Returns whether the count in the header is older than the registers. */
    boolean isStale() {
        return (header.getLong(COUNT_OFFSET) & STALE) != 0;
    }

    /** Returns the estimate, which it caches in the header. */
    long count() {
        if (isStale()) {
            header.putLong(COUNT_OFFSET, Cardinality.of(ranks()));
        }
        return header.getLong(COUNT_OFFSET);
    }

    /** Saves the key after a change to the registers, and reports the event. */
    void saveAdded() {
        header.putLong(COUNT_OFFSET, header.getLong(COUNT_OFFSET) | STALE);
        save();
        item.notify(Type.STRING.eventClass(), "pfadd");
    }

    /** Saves the key, and those pages of the string that have changed. */
    void save() {
        byte[] bytes = Bytes.concat(header.array(), registers.bytes());
        if (bytes.length != stored.length) {
            StringValue.update(item, bytes);
        } else {
            for (int from = 0; from < bytes.length; from += PAGE_BYTES) {
                int to = Math.min(from + PAGE_BYTES, bytes.length);
                if (!Arrays.equals(bytes, from, to, stored, from, to)) {
                    new StringValue(item).write(from, Arrays.copyOfRange(bytes, from, to));
                }
            }
        }
        item.save();
    }

    private boolean raise(int index, int rank) {
        Outcome outcome = registers.raise(index, rank);
        if (outcome == Outcome.FULL) {
            makeDense();
            outcome = registers.raise(index, rank);
        }
        return outcome == Outcome.RAISED;
    }
}
