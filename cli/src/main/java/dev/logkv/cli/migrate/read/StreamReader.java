package dev.logkv.cli.migrate.read;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Paged;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.rdb.EntryId;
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

/** Reads a Redis stream from the source or the target, using only commands that Redis 6.0 has. */
public final class StreamReader implements StreamView {
    private final Deployment side;
    private final byte[] key;
    private final ProgressReporter progress;

    public StreamReader(Deployment side, byte[] key, ProgressReporter progress) {
        this.side = side;
        this.key = key;
        this.progress = progress;
    }

    /** Returns how this stream of the target differs from the source's, or null. */
    public @Nullable String difference(StreamView source, Clocks clocks) {
        Map<String, String> actual = counters();
        for (Map.Entry<String, String> counter : source.counters().entrySet()) {
            if (!counter.getValue().equals(actual.get(counter.getKey()))) {
                return "the stream's " + counter.getKey() + " differs";
            }
        }
        if (!source.entries().matches(entries(), Entry::equals)) {
            return "the stream's entries differ";
        }
        List<Group> groups = source.groups();
        if (!groups.equals(groups())) {
            return "the stream's groups differ";
        }
        BiPredicate<Pending, Pending> isEqual =
                (a, b) ->
                        a.equals(new Pending(b.id(), b.consumer(), a.time(), b.deliveries()))
                                && clocks.matches(key, a.time(), b.time(), false);
        for (Group group : groups) {
            String name = Subject.quote(group.name().array());
            if (!named(source.consumers(group)).equals(named(consumers(group)))) {
                return "the consumers of the group " + name + " differ";
            }
            if (!source.pending(group, new Pager()).matches(pending(group, new Pager()), isEqual)) {
                return "the pending entries of the group " + name + " differ";
            }
        }
        return null;
    }

    /**
     * Returns the consumers that have a non-empty name. The copy creates an unnamed consumer in the
     * target to own the entries that {@code XNACK} has released.
     */
    private static Set<ByteBuffer> named(Set<ByteBuffer> consumers) {
        return consumers.stream().filter(ByteBuffer::hasRemaining).collect(Collectors.toSet());
    }

    private static EntryId id(Reply reply) {
        return EntryId.parse(reply.text());
    }

    @Override
    public Map<String, String> counters() {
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

    @Override
    public Paged<Entry> entries() {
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
            entries.add(new Entry(id(entry.at(0)), fields));
        }
        return entries;
    }

    @Override
    public List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        for (Reply group : side.call(Request.near(key, "XINFO", "GROUPS", key)).list()) {
            Reply read = group.field("entries-read");
            groups.add(
                    new Group(
                            ByteBuffer.wrap(group.field("name").bytes()),
                            id(group.field("last-delivered-id")),
                            read.isNull() ? null : read.number(),
                            group.field("pending").number()));
        }
        groups.sort(Comparator.comparing(Group::name));
        return groups;
    }

    @Override
    public Set<ByteBuffer> consumers(Group group) {
        Request request = Request.near(key, "XINFO", "CONSUMERS", key, group.name().array());
        return side.call(request).list().stream()
                .map(consumer -> ByteBuffer.wrap(consumer.field("name").bytes()))
                .collect(Collectors.toSet());
    }

    @Override
    public Paged<Pending> pending(Group group, Pager pager) {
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
            // -1 if XNACK has released the entry
            long idle = entry.at(2).number();
            pending.add(
                    new Pending(
                            id(entry.at(0)),
                            ByteBuffer.wrap(entry.at(1).bytes()),
                            idle < 0 ? 0 : Math.max(0, now - idle),
                            entry.at(3).number()));
        }
        return pending;
    }
}
