package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A stream. Only its groups and their consumers are held in memory. */
public final class RdbStream implements RdbValue {
    /** An entry, whose strings alternate between field names and values. */
    public record Entry(EntryId id, List<byte[]> strings) {}

    /** What a stream records besides its entries and groups. */
    public record Counters(long length, EntryId lastId, EntryId maxDeletedId, long entriesAdded) {}

    private final RdbInput start;
    private final int code;
    private final Counters counters;
    private final List<RdbGroup> groups = new ArrayList<>();
    private final boolean hasProducers;
    private long heldBytes;

    /** Validates the next stream of the input, and advances past it. */
    RdbStream(RdbInput input, int code) {
        this.code = code;
        start = input.fork();
        long length = 0;
        EntryId top = EntryId.ZERO;
        var entries = new StreamEntries(input);
        for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
            require(entry.id().compareTo(top) > 0, "a stream's entries are out of order");
            top = entry.id();
            length++;
        }
        counters = readCounters(input);
        require(
                counters.length() == length
                        && counters.entriesAdded() >= length
                        && counters.lastId().compareTo(top) >= 0,
                "a stream's counters contradict its entries");
        for (long left = input.count(); left > 0; left--) {
            groups.add(new RdbGroup(input, code, this::hold));
        }
        hasProducers = code >= Codes.STREAM_PRODUCERS && skipProducers(input);
    }

    public Counters counters() {
        return counters;
    }

    /**
     * Returns whether all {@link Counters} were stored. Formats before Redis 7.0 store only the
     * length and the last id.
     */
    public boolean hasAllCounters() {
        return code >= Codes.STREAM_COUNTERS;
    }

    /**
     * Returns whether the stream has idempotency ids from {@code XADD IDMP}, which this reader
     * skips.
     */
    public boolean hasProducers() {
        return hasProducers;
    }

    /** Returns a cursor over the entries, which yields null at the end. */
    public Supplier<@Nullable Entry> entries() {
        return new StreamEntries(start.fork())::next;
    }

    public List<RdbGroup> groups() {
        return groups;
    }

    private void hold(long moreBytes) {
        heldBytes += moreBytes;
        start.hold(heldBytes);
    }

    private Counters readCounters(RdbInput input) {
        long length = input.length();
        EntryId last = EntryId.readLengths(input);
        if (!hasAllCounters()) {
            return new Counters(length, last, EntryId.ZERO, length);
        }
        input.skipLengths(2); // the first id
        return new Counters(length, last, EntryId.readLengths(input), input.length());
    }

    private static boolean skipProducers(RdbInput input) {
        input.skipLengths(2); // how long and how many ids are kept
        long producers = input.count();
        for (long i = 0; i < producers; i++) {
            input.string();
            for (long ids = input.count(); ids > 0; ids--) {
                input.string();
                input.skipLengths(2);
            }
        }
        input.skipLengths(2); // statistics
        return producers > 0;
    }
}
