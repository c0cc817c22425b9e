package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group. Its pending entries are stored without their owners, and each consumer lists
 * the ids that it owns. All lists are sorted, so the owners are found by merging the lists.
 */
public final class RdbGroup {
    /** A counter or time that is not known. */
    public static final long UNKNOWN = -1;

    /** The heap memory of a group or a consumer, besides its name. */
    private static final int OVERHEAD_BYTES = 200;

    private static final String MALFORMED = "a consumer group is malformed";

    /**
     * A consumer.
     *
     * @param seenMillis when it last tried to read or claim
     * @param activeMillis when it last read or claimed successfully, or {@link #UNKNOWN}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Member(byte[] name, long seenMillis, long activeMillis) {}

    /**
     * An entry that was delivered and not acknowledged.
     *
     * @param consumer empty if {@code XNACK} has released the entry
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Delivery(EntryId id, byte[] consumer, long millis, long count) {}

    /** The next pending entry id of a consumer, and a cursor over its remaining ids. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Owned(byte[] consumer, EntryId id, RdbInput rest) {}

    private final byte[] name;
    private final EntryId lastId;
    private final long entriesRead;
    private final long pendingCount;
    private final RdbInput pendingStart;
    private final List<Member> consumers = new ArrayList<>();
    private final List<Owned> firstOwned = new ArrayList<>();

    /**
     * Validates the next group of the input, and advances past it.
     *
     * @param held a callback that receives the size of each allocation that the group retains
     */
    RdbGroup(RdbInput input, int code, LongConsumer held) {
        name = input.string();
        held.accept((long) OVERHEAD_BYTES + name.length);
        lastId = EntryId.readLengths(input);
        entriesRead = code >= Codes.STREAM_COUNTERS ? input.length() : UNKNOWN;
        pendingCount = input.count();
        pendingStart = input.fork();
        for (long i = 0; i < pendingCount; i++) {
            input.skip(EntryId.BYTES + Long.BYTES);
            input.length();
        }
        long listedBytes = 0;
        for (long left = input.count(); left > 0; left--) {
            byte[] consumer = input.string();
            held.accept((long) OVERHEAD_BYTES + consumer.length);
            long seen = Math.max(0, input.signed(Long.BYTES));
            long active = code >= Codes.STREAM_ACTIVE_TIMES ? input.signed(Long.BYTES) : seen;
            consumers.add(new Member(consumer, seen, Math.max(UNKNOWN, active)));
            RdbInput ids = ids(input);
            listedBytes += ids.remaining();
            offer(firstOwned, consumer, ids);
        }
        listedBytes += code >= Codes.STREAM_RELEASED ? ids(input).remaining() : 0;
        require(entriesRead >= UNKNOWN && listedBytes == pendingCount * EntryId.BYTES, MALFORMED);
        checkPending();
    }

    public byte[] name() {
        return name;
    }

    /** Returns the id of the last delivered entry. */
    public EntryId lastId() {
        return lastId;
    }

    /** Returns the last delivered entry's position in the stream, or {@link #UNKNOWN}. */
    public long entriesRead() {
        return entriesRead;
    }

    public long pendingCount() {
        return pendingCount;
    }

    public List<Member> consumers() {
        return consumers;
    }

    /** Returns a cursor over the pending entries by id, which yields null at the end. */
    public Supplier<@Nullable Delivery> pending() {
        RdbInput input = pendingStart.fork();
        var owners = new PriorityQueue<Owned>(Comparator.comparing(Owned::id));
        owners.addAll(firstOwned);
        long[] left = {pendingCount};
        return () -> {
            if (left[0]-- > 0) {
                return next(input, owners);
            }
            require(owners.isEmpty(), MALFORMED);
            return null;
        };
    }

    private void checkPending() {
        Supplier<@Nullable Delivery> all = pending();
        EntryId last = EntryId.ZERO;
        for (Delivery next = all.get(); next != null; next = all.get()) {
            require(next.id().compareTo(last) > 0 && next.count() >= 0, MALFORMED);
            last = next.id();
        }
    }

    private static Delivery next(RdbInput input, Queue<Owned> owners) {
        EntryId id = EntryId.readFixed(input);
        byte[] consumer = {};
        if (!owners.isEmpty() && owners.element().id().equals(id)) {
            Owned owned = owners.remove();
            consumer = owned.consumer();
            offer(owners, consumer, owned.rest().fork());
        }
        return new Delivery(id, consumer, Math.max(0, input.signed(Long.BYTES)), input.length());
    }

    private static RdbInput ids(RdbInput input) {
        return input.slice(input.count() * EntryId.BYTES);
    }

    private static void offer(Collection<Owned> owners, byte[] consumer, RdbInput ids) {
        if (ids.remaining() > 0) {
            owners.add(new Owned(consumer, EntryId.readFixed(ids), ids));
        }
    }
}
