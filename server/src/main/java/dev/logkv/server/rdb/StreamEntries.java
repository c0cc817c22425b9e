package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over a stream's entries. They are stored in nodes: listpacks whose entries have ids
 * relative to the node's, and may share the node's field names.
 */
final class StreamEntries {
    /** The heap memory of a string in a list, besides its content. */
    static final int STRING_OVERHEAD_BYTES = 32;

    private static final String MALFORMED = "a stream's node is malformed";

    private final RdbInput input;
    private long nodesLeft;
    private @Nullable PackedReader node;
    private EntryId base = EntryId.ZERO;
    private List<byte[]> sharedFields = List.of();

    StreamEntries(RdbInput input) {
        this.input = input;
        nodesLeft = input.count();
    }

    /** Returns the next entry that is not deleted, or null at the end. */
    RdbStream.@Nullable Entry next() {
        while (true) {
            if (node != null && node.hasNext()) {
                long flags = node.nextInteger();
                RdbStream.Entry entry = entry(node, (flags & Codes.ENTRY_SHARES_FIELDS) != 0);
                if ((flags & Codes.ENTRY_DELETED) == 0) {
                    return entry;
                }
            } else if (nodesLeft > 0) {
                nodesLeft--;
                node = openNode();
            } else {
                return null;
            }
        }
    }

    private PackedReader openNode() {
        RdbInput id = input.nested();
        require(id.remaining() == EntryId.BYTES, MALFORMED);
        base = EntryId.readFixed(id);
        var pack = new PackedReader(input, false);
        pack.nextInteger(); // the numbers of live and of deleted entries
        pack.nextInteger();
        sharedFields = strings(pack, pack.nextInteger());
        require(pack.nextInteger() == 0, MALFORMED);
        return pack;
    }

    private RdbStream.Entry entry(PackedReader pack, boolean sharesFields) {
        var id =
                new EntryId(
                        base.millis() + pack.nextInteger(), base.sequence() + pack.nextInteger());
        List<byte[]> stored =
                strings(pack, sharesFields ? sharedFields.size() : 2 * pack.nextInteger());
        require(
                !stored.isEmpty() && pack.nextInteger() == itemCount(stored.size(), sharesFields),
                MALFORMED);
        if (!sharesFields) {
            return new RdbStream.Entry(id, stored);
        }
        List<byte[]> strings = new ArrayList<>();
        for (int i = 0; i < stored.size(); i++) {
            strings.add(sharedFields.get(i));
            strings.add(stored.get(i));
        }
        return new RdbStream.Entry(id, strings);
    }

    /**
     * Returns the number of listpack items in an entry, excluding the final item that stores this
     * number.
     */
    static long itemCount(long storedStrings, boolean sharesFields) {
        return storedStrings + (sharesFields ? 3 : 4);
    }

    private List<byte[]> strings(PackedReader pack, long count) {
        List<byte[]> strings = new ArrayList<>();
        long bytes = 0;
        for (long i = 0; i < count; i++) {
            strings.add(pack.next());
            bytes += strings.getLast().length + (long) STRING_OVERHEAD_BYTES;
            input.hold(bytes);
        }
        return strings;
    }
}
