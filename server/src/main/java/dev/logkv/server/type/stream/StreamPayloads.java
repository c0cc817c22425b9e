package dev.logkv.server.type.stream;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.rdb.EntryId;
import dev.logkv.server.rdb.PayloadWriter;
import dev.logkv.server.rdb.RdbGroup;
import dev.logkv.server.rdb.RdbStream;
import dev.logkv.server.rdb.StreamWriter;
import dev.logkv.server.type.stream.PendingEntries.Pending;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts between a stored stream and its form in {@code DUMP} and {@code RESTORE}. */
public final class StreamPayloads {
    private StreamPayloads() {}

    /** Writes a key that is a stream. */
    public static void dump(Item item, PayloadWriter payload) {
        var stream = new StreamValue(item);
        var out = new StreamWriter(payload);
        out.entries(visitor ->
                stream.forEach(
                        StreamId.MIN,
                        StreamId.MAX,
                        false,
                        all(entry ->
                                visitor.accept(
                                        new RdbStream.Entry(id(entry.id()), entry.strings())))));
        out.counters(
                new RdbStream.Counters(
                        stream.length(),
                        id(stream.lastId()),
                        id(stream.maxDeletedId()),
                        stream.entriesAdded()),
                stream.groupCount());
        StreamGroup.forEach(stream, group -> dumpGroup(group, out));
    }

    /** Replaces a key's value with a stream from a payload. The caller saves the key. */
    public static void restore(Item item, RdbStream source, StreamNodeLimits limits) {
        item.reset(Type.STREAM);
        var stream = new StreamValue(item);
        Supplier<RdbStream.@Nullable Entry> entries = source.entries();
        for (RdbStream.Entry entry = entries.get(); entry != null; entry = entries.get()) {
            stream.add(id(entry.id()), entry.strings(), limits);
        }
        RdbStream.Counters counters = source.counters();
        stream.setCounters(
                id(counters.lastId()), counters.entriesAdded(), id(counters.maxDeletedId()));
        for (RdbGroup saved : source.groups()) {
            require(StreamGroup.find(stream, saved.name()) == null, "a group is repeated");
            StreamGroup group = StreamGroup.create(stream, saved.name());
            StreamId last = id(saved.lastId());
            group.setPosition(
                    last, source.hasAllCounters() ? saved.entriesRead() : stream.positionOf(last));
            restoreGroup(group, saved);
            group.save();
        }
    }

    private static void dumpGroup(StreamGroup group, StreamWriter out) {
        PendingEntries pending = group.pending();
        StreamConsumers consumers = group.consumers();
        out.group(group.name(), id(group.lastId()), group.entriesRead(), pending.count());
        pending.forEach(
                StreamId.MIN,
                StreamId.MAX,
                false,
                all(entry ->
                        out.pending(id(entry.id()), entry.deliveredMillis(), entry.deliveries())));
        out.consumers(consumers.count());
        consumers.forEach(state -> {
            out.consumer(consumers.name(state.number()), state.seenMillis(), state.pendingCount());
            pending.forEachOf(
                    state.number(),
                    StreamId.MIN,
                    StreamId.MAX,
                    all(entry -> out.owned(id(entry.id()))));
        });
    }

    private static void restoreGroup(StreamGroup group, RdbGroup saved) {
        StreamConsumers consumers = group.consumers();
        for (RdbGroup.Member member : saved.consumers()) {
            require(
                    consumers.find(member.name()) == StreamConsumers.NONE,
                    "a consumer is repeated");
            long number = consumers.create(member.name(), member.seenMillis());
            consumers.setTimes(number, member.seenMillis(), member.activeMillis());
        }
        Supplier<RdbGroup.@Nullable Delivery> pending = saved.pending();
        for (RdbGroup.Delivery entry = pending.get(); entry != null; entry = pending.get()) {
            long owner = consumers.find(entry.consumer());
            if (owner == StreamConsumers.NONE) {
                // An entry that XNACK has released has no owner, so it gets a consumer with an
                // empty name.
                owner = consumers.create(entry.consumer(), entry.millis());
            }
            group.pending()
                    .put(null, new Pending(id(entry.id()), owner, entry.millis(), entry.count()));
        }
    }

    private static <T> Predicate<T> all(Consumer<T> visitor) {
        return element -> {
            visitor.accept(element);
            return true;
        };
    }

    private static EntryId id(StreamId id) {
        return new EntryId(id.millis(), id.sequence());
    }

    private static StreamId id(EntryId id) {
        return new StreamId(id.millis(), id.sequence());
    }
}
