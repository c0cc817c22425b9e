package dev.logkv.cli.migrate.write;

import static java.util.Objects.requireNonNull;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Paged;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.read.StreamView;
import dev.logkv.cli.migrate.read.StreamView.Entry;
import dev.logkv.cli.migrate.read.StreamView.Group;
import dev.logkv.cli.migrate.read.StreamView.Pending;
import dev.logkv.server.rdb.EntryId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Copies one stream with its consumer groups.
 *
 * <p>{@code XCLAIM} can only make an existing entry pending. For a pending entry whose message was
 * deleted or trimmed, a placeholder is therefore added in its place, claimed, and removed again.
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
final class StreamCopier {

    /** How many pending entries of all groups together are held in memory. */
    private static final int PENDING_COUNT_MAX = 16_384;

    /** How many placeholders one command trims, to stay within the target's limit for a write. */
    private static final int TRIM_COUNT = 1000;

    private final Clocks clocks;
    private final byte[] key;
    private final Writes writes;
    private final StreamView source;
    private final List<Group> groups;
    private long entryCount;

    /** The number of placeholders before the first real entry. */
    private long leadingCount;

    private long innerCount;

    StreamCopier(StreamView source, Clocks clocks, byte[] key, Writes writes) {
        this.clocks = clocks;
        this.key = key;
        this.writes = writes;
        this.source = source;
        groups = source.groups();
    }

    void run() {
        Map<String, String> counters = source.counters();
        // Create an empty stream by creating a temporary group with MKSTREAM.
        group("CREATE", "create", "0", "MKSTREAM");
        group("DESTROY", "create");
        merge(this::addEntry, this::addPlaceholder);
        groups.forEach(this::copyGroup);
        removePlaceholders();
        Request setId = Request.of("XSETID", key, requireNonNull(counters.get(StreamView.LAST_ID)));
        String added = counters.get(StreamView.ENTRIES_ADDED);
        String deleted = counters.get(StreamView.MAX_DELETED_ID);
        if (added != null && deleted != null) {
            setId.add("ENTRIESADDED", added, "MAXDELETEDID", deleted);
        }
        writes.add(setId);
        // Set the groups' positions last, because a server may cap ENTRIESREAD at ENTRIESADDED.
        groups.forEach(this::setPosition);
    }

    /** Sets the positions of existing groups, and adds their missing consumers. */
    void adjustGroups() {
        groups.forEach(this::setPosition);
        groups.forEach(this::createConsumers);
    }

    private void setPosition(Group group) {
        Long read = group.entriesRead();
        if (read != null) {
            group("SETID", group.name().array(), group.lastDelivered(), "ENTRIESREAD", read);
        }
    }

    /** Visits the entries, and the pending ids without an entry, in the order of their ids. */
    private void merge(Consumer<Entry> present, Consumer<EntryId> deleted) {
        var pending =
                new PriorityQueue<Paged<Pending>>(Comparator.comparing(StreamCopier::firstId));
        for (Group group : groups) {
            var pager = new Pager(Math.max(1, PENDING_COUNT_MAX / groups.size()));
            offer(pending, source.pending(group, pager));
        }
        Paged<Entry> entries = source.entries();
        EntryId last = null;
        while (true) {
            Entry entry = entries.peek();
            Paged<Pending> first = pending.peek();
            if (entry != null && (first == null || entry.id().compareTo(firstId(first)) <= 0)) {
                present.accept(entry);
                last = entry.id();
                entries.next();
            } else if (first != null) {
                EntryId id = firstId(first);
                if (!id.equals(last)) {
                    deleted.accept(id);
                }
                last = id;
                pending.remove().next();
                offer(pending, first);
            } else {
                return;
            }
        }
    }

    private static EntryId firstId(Paged<Pending> pending) {
        return requireNonNull(pending.peek()).id();
    }

    private static void offer(Queue<Paged<Pending>> queue, Paged<Pending> pending) {
        if (pending.peek() != null) {
            queue.add(pending);
        }
    }

    private void addEntry(Entry entry) {
        Request add = Request.of("XADD", key, entry.id());
        entry.fields().forEach(field -> add.add(field.array()));
        writes.add(add);
        entryCount++;
    }

    private void addPlaceholder(EntryId id) {
        writes.add(Request.of("XADD", key, id, "", ""));
        if (entryCount == 0) {
            leadingCount++;
        } else {
            innerCount++;
        }
    }

    private void createConsumers(Group group) {
        source.consumers(group)
                .forEach(consumer ->
                        group("CREATECONSUMER", group.name().array(), consumer.array()));
    }

    private void copyGroup(Group group) {
        byte[] name = group.name().array();
        group("CREATE", name, group.lastDelivered());
        createConsumers(group);
        Paged<Pending> all = source.pending(group, new Pager());
        for (Pending pending = all.next(); pending != null; pending = all.next()) {
            writes.add(
                    Request.of("XCLAIM", key, name, pending.consumer().array(), 0, pending.id())
                            .add("TIME", clocks.translate(key, pending.time()))
                            .add("RETRYCOUNT", pending.deliveries(), "FORCE", "JUSTID"));
        }
    }

    /**
     * Removes the placeholders. Those before the first real entry are removed with {@code XTRIM},
     * because {@code XDEL} would raise the stream's largest deleted id, which {@code XSETID} cannot
     * reset to 0-0.
     */
    private void removePlaceholders() {
        for (long left = leadingCount; left > 0; ) {
            left = Math.max(0, left - TRIM_COUNT);
            writes.add(Request.of("XTRIM", key, "MAXLEN", entryCount + innerCount + left));
        }
        if (innerCount > 0) {
            merge(_ -> {}, id -> writes.add(Request.of("XDEL", key, id)));
        }
    }

    private void group(String subcommand, Object... arguments) {
        writes.add(Request.near(key, "XGROUP", subcommand, key).add(arguments));
    }
}
