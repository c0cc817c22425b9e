package dev.logkv.cli.migrate;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads a stream on one side, with commands that Redis 6.0 has too. */
final class StreamReader {

    /** The id of an entry: two unsigned numbers. */
    record EntryId(long millis, long sequence) implements Comparable<EntryId> {

        static EntryId of(Reply reply) {
            String[] parts = reply.text().split("-");
            return new EntryId(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
        }

        /** Returns the following id, or null for the largest. */
        @Nullable EntryId next() {
            if (sequence != -1) {
                return new EntryId(millis, sequence + 1);
            }
            return millis == -1 ? null : new EntryId(millis + 1, 0);
        }

        @Override
        public int compareTo(EntryId other) {
            int order = Long.compareUnsigned(millis, other.millis);
            return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
        }

        @Override
        public String toString() {
            return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
        }
    }

    record Entry(EntryId id, List<ByteBuffer> fields) {}

    /**
     * A consumer group.
     *
     * @param entriesRead null if unknown
     */
    record Group(
            ByteBuffer name, EntryId lastDelivered, @Nullable Long entriesRead, long pending) {}

    /**
     * An entry that was delivered and not acknowledged.
     *
     * @param time of the last delivery, in epoch milliseconds
     */
    record Pending(EntryId id, ByteBuffer consumer, long time, long deliveries) {}

    static final String LENGTH = "length";
    static final String LAST_ID = "last-generated-id";
    static final String ENTRIES_ADDED = "entries-added";
    static final String MAX_DELETED_ID = "max-deleted-entry-id";

    private final Deployment side;
    private final byte[] key;
    private final Progress progress;

    StreamReader(Deployment side, byte[] key, Progress progress) {
        this.side = side;
        this.key = key;
        this.progress = progress;
    }

    /** Returns how a stream in the target differs from the source's, or null. */
    static @Nullable String difference(Job job, byte[] key) {
        var source = new StreamReader(job.source(), key, job.progress());
        var target = new StreamReader(job.target(), key, job.progress());
        Map<String, String> actual = target.counters();
        for (Map.Entry<String, String> counter : source.counters().entrySet()) {
            if (!counter.getValue().equals(actual.get(counter.getKey()))) {
                return "the stream's " + counter.getKey() + " differs";
            }
        }
        if (!source.entries().matches(target.entries(), Entry::equals)) {
            return "the stream's entries differ";
        }
        List<Group> groups = source.groups();
        if (!groups.equals(target.groups())) {
            return "the stream's groups differ";
        }
        BiPredicate<Pending, Pending> isEqual =
                (a, b) ->
                        a.equals(new Pending(b.id(), b.consumer(), a.time(), b.deliveries()))
                                && job.clocks().matches(key, a.time(), b.time(), false);
        for (Group group : groups) {
            String name = Subject.quote(group.name().array());
            if (!source.consumers(group).equals(target.consumers(group))) {
                return "the consumers of the group " + name + " differ";
            }
            if (!source.pending(group, new Pager())
                    .matches(target.pending(group, new Pager()), isEqual)) {
                return "the pending entries of the group " + name + " differ";
            }
        }
        return null;
    }

    /** Returns the length and the last id, and since Redis 7.0 the other two counters. */
    Map<String, String> counters() {
        Map<String, Reply> info = side.call(Request.near(key, "XINFO", "STREAM", key)).fields();
        Map<String, String> counters = new LinkedHashMap<>();
        for (String name : List.of(LENGTH, LAST_ID, ENTRIES_ADDED, MAX_DELETED_ID)) {
            Reply value = info.get(name);
            if (value != null) {
                counters.put(name, value.text());
            }
        }
        return counters;
    }

    Paged<Entry> entries() {
        return new Paged<>(new Pager(), progress, this::entries);
    }

    private List<Entry> entries(@Nullable Entry after, int count, Pager pager) {
        Object start = after == null ? "-" : after.id().next();
        if (start == null) {
            return List.of();
        }
        List<Entry> entries = new ArrayList<>();
        Request range = Request.of("XRANGE", key, start, "+", "COUNT", count);
        for (Reply entry : side.call(range, pager).list()) {
            List<ByteBuffer> fields = entry.at(1).strings().stream().map(ByteBuffer::wrap).toList();
            entries.add(new Entry(EntryId.of(entry.at(0)), fields));
        }
        return entries;
    }

    List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        for (Reply group : side.call(Request.near(key, "XINFO", "GROUPS", key)).list()) {
            Reply read = group.field("entries-read");
            groups.add(
                    new Group(
                            ByteBuffer.wrap(group.field("name").bytes()),
                            EntryId.of(group.field("last-delivered-id")),
                            read.isNull() ? null : read.number(),
                            group.field("pending").number()));
        }
        groups.sort(Comparator.comparing(Group::name));
        return groups;
    }

    Set<ByteBuffer> consumers(Group group) {
        Request request = Request.near(key, "XINFO", "CONSUMERS", key, group.name().array());
        return side.call(request).list().stream()
                .map(consumer -> ByteBuffer.wrap(consumer.field("name").bytes()))
                .collect(Collectors.toSet());
    }

    Paged<Pending> pending(Group group, Pager pager) {
        return new Paged<>(
                pager, progress, (after, count, _) -> pending(group, after, count, pager));
    }

    private List<Pending> pending(Group group, @Nullable Pending after, int count, Pager pager) {
        Object start = after == null ? "-" : after.id().next();
        if (start == null || group.pending() == 0) {
            return List.of();
        }
        Request range = Request.of("XPENDING", key, group.name().array(), start, "+", count);
        List<Reply> replies = side.run(List.of(Request.near(key, "TIME"), range), pager);
        long now = replies.getFirst().millis();
        List<Pending> pending = new ArrayList<>();
        for (Reply entry : replies.getLast().list()) {
            pending.add(
                    new Pending(
                            EntryId.of(entry.at(0)),
                            ByteBuffer.wrap(entry.at(1).bytes()),
                            Math.max(0, now - entry.at(2).number()),
                            entry.at(3).number()));
        }
        return pending;
    }
}
