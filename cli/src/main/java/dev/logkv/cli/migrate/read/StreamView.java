package dev.logkv.cli.migrate.read;

import dev.logkv.cli.migrate.connect.Paged;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.server.rdb.EntryId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A Redis stream that can be read repeatedly, from either a server or RDB data. */
public interface StreamView {
    // The names of the counters in XINFO STREAM.
    String LENGTH = "length";
    String LAST_ID = "last-generated-id";
    String ENTRIES_ADDED = "entries-added";
    String MAX_DELETED_ID = "max-deleted-entry-id";

    record Entry(EntryId id, List<ByteBuffer> fields) {}

    /**
     * A consumer group.
     *
     * @param entriesRead null if unknown
     */
    record Group(
            ByteBuffer name, EntryId lastDelivered, @Nullable Long entriesRead, long pending) {}

    /**
     * An entry that was delivered and not acknowledged. If {@code XNACK} has released it, its
     * consumer is empty and its time is 0.
     *
     * @param time of the last delivery, in epoch milliseconds
     */
    record Pending(EntryId id, ByteBuffer consumer, long time, long deliveries) {}

    /**
     * Returns the stream's counters by name: {@link #LENGTH} and {@link #LAST_ID}, and since Redis
     * 7.0 also {@link #ENTRIES_ADDED} and {@link #MAX_DELETED_ID}.
     */
    Map<String, String> counters();

    Paged<Entry> entries();

    /** Returns the groups in the order of their names. */
    List<Group> groups();

    Set<ByteBuffer> consumers(Group group);

    Paged<Pending> pending(Group group, Pager pager);

    /** Returns whether the stream is known to store deduplication ids for {@code XADD IDMP}. */
    default boolean hasProducers() {
        return false;
    }
}
