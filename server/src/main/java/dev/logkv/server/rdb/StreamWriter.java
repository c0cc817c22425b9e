package dev.logkv.server.rdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes a stream in the encoding of Redis 7.0. Call the methods in the order in which they are
 * declared.
 */
public final class StreamWriter {
    // Redis's default limits for a node.
    private static final int NODE_ENTRIES_MAX = 100;
    private static final int NODE_BYTES = 4096;

    private final PayloadWriter out;
    private EntryId firstId = EntryId.ZERO;

    public StreamWriter(PayloadWriter out) {
        this.out = out;
    }

    /**
     * Starts the stream.
     *
     * @param entries a function that passes each entry to a visitor. It is called twice: first to
     *     count the nodes, and then to write them
     */
    public void entries(Consumer<Consumer<RdbStream.Entry>> entries) {
        long[] nodes = {0};
        inNodes(entries, _ -> nodes[0]++);
        out.begin(Codes.STREAM_COUNTERS, Codes.REDIS_7_0);
        out.length(nodes[0]);
        inNodes(entries, this::node);
    }

    /** Writes the counters. The caller must then write {@code groupCount} groups. */
    public void counters(RdbStream.Counters counters, long groupCount) {
        out.length(counters.length());
        id(counters.lastId());
        id(firstId);
        id(counters.maxDeletedId());
        out.length(counters.entriesAdded());
        out.length(groupCount);
    }

    /**
     * Starts a group. The caller must then write {@code pendingCount} pending entries, in the order
     * of their ids.
     */
    public void group(byte[] name, EntryId lastId, long entriesRead, long pendingCount) {
        out.string(name);
        id(lastId);
        out.length(entriesRead);
        out.length(pendingCount);
    }

    public void pending(EntryId id, long deliveredMillis, long deliveries) {
        out.raw(id.fixed());
        out.fixed(deliveredMillis, Long.BYTES);
        out.length(deliveries);
    }

    /** Starts the group's consumers. */
    public void consumers(long count) {
        out.length(count);
    }

    /** Starts a consumer. The ids that it owns follow in order. */
    public void consumer(byte[] name, long seenMillis, long ownedCount) {
        out.string(name);
        out.fixed(seenMillis, Long.BYTES);
        out.length(ownedCount);
    }

    public void owned(EntryId id) {
        out.raw(id.fixed());
    }

    private static void inNodes(
            Consumer<Consumer<RdbStream.Entry>> entries, Consumer<List<RdbStream.Entry>> nodes) {
        List<RdbStream.Entry> node = new ArrayList<>();
        long[] bytes = {0};
        entries.accept(entry -> {
            node.add(entry);
            entry.strings().forEach(string -> bytes[0] += string.length + 2L);
            if (node.size() == NODE_ENTRIES_MAX || bytes[0] >= NODE_BYTES) {
                nodes.accept(node);
                node.clear();
                bytes[0] = 0;
            }
        });
        if (!node.isEmpty()) {
            nodes.accept(node);
        }
    }

    private void node(List<RdbStream.Entry> entries) {
        EntryId base = entries.getFirst().id();
        firstId = firstId.equals(EntryId.ZERO) ? base : firstId;
        byte[][] fields = everyOther(entries.getFirst(), 0);
        var pack = out.newListpack();
        pack.add(entries.size());
        pack.add(0); // deleted entries
        pack.add(fields.length);
        List.of(fields).forEach(pack::add);
        pack.add(0);
        for (RdbStream.Entry entry : entries) {
            boolean shares = Arrays.deepEquals(fields, everyOther(entry, 0));
            List<byte[]> stored = shares ? List.of(everyOther(entry, 1)) : entry.strings();
            pack.add(shares ? Codes.ENTRY_SHARES_FIELDS : 0);
            pack.add(entry.id().millis() - base.millis());
            pack.add(entry.id().sequence() - base.sequence());
            if (!shares) {
                pack.add(stored.size() / 2);
            }
            stored.forEach(pack::add);
            pack.add(StreamEntries.itemCount(stored.size(), shares));
        }
        out.string(base.fixed());
        pack.writeTo(out);
    }

    private static byte[][] everyOther(RdbStream.Entry entry, int first) {
        byte[][] strings = new byte[entry.strings().size() / 2][];
        Arrays.setAll(strings, i -> entry.strings().get(first + 2 * i));
        return strings;
    }

    private void id(EntryId id) {
        out.length(id.millis());
        out.length(id.sequence());
    }
}
