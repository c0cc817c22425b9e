package dev.logkv.server.type.list;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** The record of a pop, from which it can be undone. See docs/format/server.md. */
public final class Receipt {
    /**
     * The maximum combined size of a key name and an element. A larger pop gets no receipt, so that
     * it still fits into a commit.
     */
    static final int BYTES_MAX = 1 << 20;

    private static final int HEADER_BYTES = 2 + Integer.BYTES;

    private Receipt() {}

    static byte[] of(Item list, ListEnd end, byte[] array, int start, int length) {
        return ByteBuffer.allocate(HEADER_BYTES + list.name().length + length)
                .put((byte) list.key().database())
                .put((byte) (end == ListEnd.LEFT ? 0 : 1))
                .putInt(list.name().length)
                .put(list.name())
                .put(array, start, length)
                .array();
    }

    /** Puts the element back at the end that it came from, unless the key now has another type. */
    public static void undo(Keyspace keyspace, byte[] receipt) {
        var header = ByteBuffer.wrap(receipt);
        int database = header.get();
        ListEnd end = header.get() == 0 ? ListEnd.LEFT : ListEnd.RIGHT;
        int nameEnd = HEADER_BYTES + header.getInt();
        Item item =
                keyspace.database(database)
                        .item(Arrays.copyOfRange(receipt, HEADER_BYTES, nameEnd));
        if (!item.exists() || item.type() == Type.LIST) {
            byte[] element = Arrays.copyOfRange(receipt, nameEnd, receipt.length);
            new ListValue(item.require(Type.LIST)).push(end, List.of(element));
            item.save(QueueCommands.pushEvent(end));
        }
    }
}
