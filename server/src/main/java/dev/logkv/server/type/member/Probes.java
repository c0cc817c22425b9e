package dev.logkv.server.type.member;

import dev.logkv.server.keyspace.Names;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether the members of one set, {@code first}, are in other sets. Members must be tested in
 * the scan order of {@code first}. Unless another set is much larger, it is scanned in step, as in
 * a merge join, which is cheaper than lookups. Not thread-safe.
 */
final class Probes implements AutoCloseable {
    /** A lookup costs about as much as reading this many entries in order. */
    private static final int ENTRIES_PER_LOOKUP = 8;

    private static final class Probe {
        final MemberTable table;

        /** The cursor over the table, or null if point lookups are used instead. */
        @Nullable HashOrder cursor;

        /** The hash of the cursor's current member, or -1 once the cursor is exhausted. */
        long hash;

        Probe(MemberTable table) {
            this.table = table;
        }

        boolean has(byte[] member, long wanted) {
            HashOrder order = cursor;
            if (order == null) {
                return table.contains(member);
            }
            while (hash >= 0 && hash < wanted) {
                hash = order.next();
            }
            // Different members may share a hash.
            return hash == wanted
                    && (Arrays.equals(order.entry().member(), member) || table.contains(member));
        }
    }

    private final MemberTable first;
    private final List<Probe> probes;
    private boolean hasCursor;

    Probes(MemberTable first, List<MemberTable> others) {
        this.first = first;
        probes = others.stream().map(Probe::new).toList();
    }

    /**
     * Opens the cursors. This is separate from the constructor, so that try-with-resources closes
     * them if opening one fails.
     */
    void open() {
        for (Probe probe : probes) {
            if (!first.item().isInline()
                    && !probe.table.item().isInline()
                    && probe.table.size() / ENTRIES_PER_LOOKUP <= first.size()) {
                HashOrder cursor = HashOrder.of(probe.table);
                probe.cursor = cursor;
                hasCursor = true;
                probe.hash = cursor.next();
            }
        }
    }

    /**
     * Returns whether all other tables contain a member, or if {@code have} is false, whether none
     * does.
     */
    boolean all(boolean have, byte[] member) {
        long hash = hasCursor ? first.item().keyspace().hash(Names.stored(member)) : 0;
        for (Probe probe : probes) {
            if (probe.has(member, hash) != have) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        for (Probe probe : probes) {
            if (probe.cursor != null) {
                probe.cursor.close();
            }
        }
    }
}
