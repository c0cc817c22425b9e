package dev.logkv.server.type.member;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.storage.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The insertion order of a hash of short fields that release 0.6.0 has stored as elements. The
 * order is one further element. No other release maintains it, so it only orders the fields that
 * exist. A write {@linkplain #moveInline moves such a hash inline}.
 */
public final class FieldOrder {

    /** The element's key. Part of the disk format: never change. */
    private static final byte[] KEY = {6};

    private FieldOrder() {}

    /**
     * Returns whether a key is a hash with a stored field order. The key must be stored as
     * elements, not inline.
     */
    public static boolean exists(Item item) {
        return read(item) != null;
    }

    /** Returns whether a key may have a stored field order, without reading an element. */
    static boolean mayExist(Item item) {
        return item.type() == Type.HASH
                && !item.isInline()
                && item.size() <= MemberTable.INLINE_MEMBERS_MAX;
    }

    /**
     * Replaces the elements of a hash that has a stored order by an inline body. The hash must have
     * no field deadlines. The caller saves the key.
     */
    static void moveInline(Item item) {
        if (!exists(item)) {
            return;
        }
        List<MemberTable.Entry> entries = entries(item);
        item.elements().delete(KEY);
        if (entries != null) {
            // Delete the fields one by one. A range tombstone for each hash would slow later reads.
            var members = new MemberElements(item);
            entries.forEach(entry -> members.delete(entry.member()));
            item.dropEmptyElements();
            item.setBody(InlineMembers.encode(entries));
        }
    }

    /**
     * Returns a hash's entries in insertion order. The result is null if the hash has no stored
     * order, or has since got a long field or value.
     */
    static @Nullable List<MemberTable.Entry> entries(Item item) {
        byte[] order = read(item);
        if (order == null) {
            return null;
        }
        Map<Bytes, MemberTable.@Nullable Entry> entries = new LinkedHashMap<>();
        for (var fields = new InlineMembers(order); fields.next(); ) {
            entries.put(new Bytes(fields.member()), null);
        }
        boolean[] isShort = {true};
        new MemberElements(item)
                .scan(
                        0,
                        Long.MAX_VALUE,
                        entry -> {
                            MemberTable.Entry retained = entry.retained();
                            entries.put(new Bytes(entry.member()), retained);
                            int longest = Math.max(entry.member().length, retained.value().length);
                            isShort[0] = longest <= MemberTable.ORDERED_BYTES_MAX;
                            return isShort[0];
                        });
        return isShort[0] ? entries.values().stream().filter(Objects::nonNull).toList() : null;
    }

    private static byte @Nullable [] read(Item item) {
        return mayExist(item) ? item.elements().get(KEY) : null;
    }
}
