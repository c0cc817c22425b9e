package dev.logkv.server.type.stream;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Remains;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.Text;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;

/** Copies the entries, groups, consumers and pending entries that a repair has left of a stream. */
public final class StreamSalvage {

    /** The consumer of the pending entries whose own consumer is lost. */
    private static final byte[] UNKNOWN_CONSUMER = Text.bytes("repaired");

    private final Remains remains;
    private final Item target;
    private final StreamValue old;
    private boolean hasChangedGroups;

    public StreamSalvage(Remains remains, Item target) {
        this.remains = remains;
        this.target = target;
        old = new StreamValue(remains.item());
    }

    /** Copies the stream, and returns whether its groups were complete. */
    public boolean run() {
        target.reset(Type.STREAM);
        var stream = new StreamValue(target);
        var limits = new StreamNodeLimits();
        remains.forEach(
                StreamKeys.ENTRY,
                (key, value) -> {
                    StreamId id = StreamId.ofKey(key);
                    boolean isTrimmed =
                            old.length() == 0
                                    ? !id.isAfter(old.lastId())
                                    : old.firstId().isAfter(id);
                    if (!isTrimmed) {
                        stream.add(id, new StreamEntry(id, value).strings(), limits);
                    }
                });
        StreamId last = stream.lastId().isAfter(old.lastId()) ? stream.lastId() : old.lastId();
        // Lost entries count as deleted, so that no group's lag is derived from the counters.
        StreamId deleted = stream.length() == old.length() ? old.maxDeletedId() : last;
        stream.setCounters(last, Math.max(old.entriesAdded(), stream.length()), deleted);
        remains.forEach(
                StreamKeys.GROUP,
                (key, value) -> copy(stream, key, new StreamGroup(old, key, value)));
        return !hasChangedGroups && stream.groupCount() == old.groupCount();
    }

    private void copy(StreamValue stream, byte[] key, StreamGroup from) {
        long number = from.number();
        byte[] stored = Arrays.copyOfRange(key, StreamKeys.GROUP.length, key.length);
        byte[] name =
                Names.isLong(stored.length)
                        ? remains.get(StreamKeys.in(number, StreamKeys.GROUP_NAME))
                        : stored;
        if (name == null) {
            return;
        }
        StreamGroup created = StreamGroup.create(stream, name);
        created.setPosition(from.lastId(), from.entriesRead());
        created.save();
        // The group is looked up for each step, because a pause outdates it.
        Supplier<StreamGroup> group = () -> Objects.requireNonNull(StreamGroup.find(stream, name));
        remains.forEach(
                StreamKeys.in(number, StreamKeys.CONSUMER_NAME),
                (nameKey, consumer) ->
                        copyConsumer(
                                from,
                                ByteBuffer.wrap(nameKey).getLong(nameKey.length - Long.BYTES),
                                consumer,
                                group.get()));
        remains.forEach(
                StreamKeys.in(number, StreamKeys.PENDING),
                (pendingKey, value) ->
                        copyPending(
                                number,
                                PendingEntries.decode(StreamId.ofKey(pendingKey), value),
                                group.get()));
        hasChangedGroups |=
                group.get().pending().count() != from.pending().count()
                        || group.get().consumers().count() != from.consumers().count();
    }

    private static void copyConsumer(
            StreamGroup from, long number, byte[] name, StreamGroup group) {
        long copy = group.join(name);
        if (from.consumers().exists(number)) {
            StreamConsumers.State state = from.consumers().state(number);
            group.consumers().setTimes(copy, state.seenMillis(), state.activeMillis());
        }
    }

    private void copyPending(long oldGroup, PendingEntries.Pending entry, StreamGroup group) {
        if (remains.get(StreamKeys.in(oldGroup, StreamKeys.DELETED_CONSUMER, entry.consumer()))
                == null) {
            byte[] name =
                    remains.get(
                            StreamKeys.in(oldGroup, StreamKeys.CONSUMER_NAME, entry.consumer()));
            long owner = group.join(name == null ? UNKNOWN_CONSUMER : name);
            group.pending()
                    .put(
                            null,
                            new PendingEntries.Pending(
                                    entry.id(),
                                    owner,
                                    entry.deliveredMillis(),
                                    entry.deliveries()));
            group.save();
        }
    }
}
