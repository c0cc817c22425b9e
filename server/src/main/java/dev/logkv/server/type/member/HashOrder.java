package dev.logkv.server.type.member;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import java.util.Arrays;

/**
 * A cursor over the members of a set or a sorted set, in the order of their hashes. That order is
 * the same for all sets of a store, so they can be merged without lookups. Not thread-safe.
 */
abstract sealed class HashOrder implements AutoCloseable {
    /** The estimated heap size of a cursor of the store. */
    private static final int SCAN_BYTES = 1 << 10;

    /** Opens a cursor, and counts its memory. */
    static HashOrder of(MemberTable table) {
        Item item = table.item();
        item.keyspace()
                .overlay()
                .budget()
                .reserve(item.isInline() ? item.size() * Long.BYTES : SCAN_BYTES);
        return item.isInline() ? new Inline(item) : new Stored(new MemberElements(item));
    }

    /** Advances, and returns the member's hash, or -1 at the end. */
    abstract long next();

    /** Returns the current entry, which is valid until the cursor advances. */
    abstract MemberTable.Entry entry();

    @Override
    public void close() {}

    private static final class Inline extends HashOrder {
        private static final int OFFSET_BITS = Long.SIZE - Keyspace.CURSOR_BITS;

        private final InlineMembers members;

        /**
         * One sorted number per member: its hash in the high bits, and its offset in the low bits.
         * The sign bit is flipped so that a signed sort gives unsigned order.
         */
        private final long[] order;

        private int index = -1;

        Inline(Item item) {
            members = new InlineMembers(item.body());
            order = new long[(int) item.size()];
            for (int i = 0; members.next(); i++) {
                assert members.offset() < 1 << OFFSET_BITS;
                long hash = item.keyspace().hash(Names.stored(members.member()));
                order[i] = (hash << OFFSET_BITS | members.offset()) ^ Long.MIN_VALUE;
            }
            Arrays.sort(order);
        }

        @Override
        long next() {
            return ++index == order.length ? -1 : (order[index] ^ Long.MIN_VALUE) >>> OFFSET_BITS;
        }

        @Override
        MemberTable.Entry entry() {
            members.moveTo((int) order[index] & ((1 << OFFSET_BITS) - 1));
            return new MemberTable.Entry(members.member(), members::value);
        }
    }

    private static final class Stored extends HashOrder {
        private final MemberElements members;
        private final Scan scan;
        private byte[] key = Bytes.EMPTY;

        Stored(MemberElements members) {
            this.members = members;
            scan = members.scanAll();
        }

        @Override
        long next() {
            if (!scan.next()) {
                return -1;
            }
            key = scan.key();
            return MemberElements.hashOf(key);
        }

        @Override
        MemberTable.Entry entry() {
            return new MemberTable.Entry(members.member(MemberElements.nameOf(key)), scan::value);
        }

        @Override
        public void close() {
            scan.close();
        }
    }
}
