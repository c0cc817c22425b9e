package dev.logkv.server.type.member;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.storage.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The insertion order of a hash that has few and short fields, but is stored as elements. It is one
 * further element, so a change of a field's value does not rewrite it. Releases before 0.6.0 do not
 * maintain it, so it only orders the fields that exist.
 */
public final class FieldOrder {

    /** Redis keeps a hash's insertion order while no field or value exceeds this size. */
    static final int BYTES_MAX = 64;

    /** Redis keeps a hash's insertion order up to this many fields. */
    static final int FIELDS_MAX = 128;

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

    /**
     * Deletes a hash's stored field order before a field gets a value of over {@link #BYTES_MAX}
     * bytes, for which Redis gives up the order too.
     *
     * @param oldValueBytes the length of the field's present value, or -1 for a new field
     */
    public static void beforePut(Item item, long oldValueBytes, byte[] value) {
        if (value.length > BYTES_MAX
                && oldValueBytes <= BYTES_MAX
                && !item.isInline()
                && exists(item)) {
            item.elements().delete(KEY);
        }
    }

    /** Stores the order of the fields in an inline body. */
    static void create(Item item, InlineMembers fields) {
        byte[] order = Bytes.EMPTY;
        while (fields.next()) {
            order =
                    InlineMembers.splice(
                            order, order.length, order.length, fields.member(), Bytes.EMPTY);
        }
        item.elements().put(KEY, order);
    }

    /**
     * Records that a field is being added or removed, before the hash's size changes. The order is
     * deleted once the hash becomes empty or exceeds the limits.
     */
    static void update(Item item, byte[] field, boolean isAdded) {
        byte[] order = read(item);
        if (order == null) {
            return;
        }
        if (isAdded ? item.size() == FIELDS_MAX || field.length > BYTES_MAX : item.size() == 1) {
            item.elements().delete(KEY);
            return;
        }
        var fields = new InlineMembers(order);
        order = fields.find(field) ? fields.without() : order;
        item.elements()
                .put(
                        KEY,
                        isAdded
                                ? InlineMembers.splice(
                                        order, order.length, order.length, field, Bytes.EMPTY)
                                : order);
    }

    /**
     * Visits a hash's entries in insertion order, until the visitor returns false.
     *
     * @return false if the hash has no such order, in which case nothing was visited
     */
    static boolean visit(Item item, MemberElements members, Predicate<MemberTable.Entry> visitor) {
        byte[] order = read(item);
        if (order == null) {
            return false;
        }
        Map<Bytes, MemberTable.@Nullable Entry> entries =
                LinkedHashMap.newLinkedHashMap(FIELDS_MAX);
        for (var fields = new InlineMembers(order); fields.next(); ) {
            entries.put(new Bytes(fields.member()), null);
        }
        // An earlier release may have added long values, which must not be collected.
        boolean[] isShort = {true};
        members.scan(
                0,
                Long.MAX_VALUE,
                entry -> {
                    MemberTable.Entry retained = entry.retained();
                    entries.put(new Bytes(entry.member()), retained);
                    isShort[0] =
                            Math.max(entry.member().length, retained.value().length) <= BYTES_MAX;
                    return isShort[0];
                });
        if (isShort[0]) {
            var _ =
                    entries.values().stream()
                            .allMatch(entry -> entry == null || visitor.test(entry));
        }
        return isShort[0];
    }

    private static byte @Nullable [] read(Item item) {
        return item.type() == Type.HASH && item.size() <= FIELDS_MAX
                ? item.elements().get(KEY)
                : null;
    }
}
