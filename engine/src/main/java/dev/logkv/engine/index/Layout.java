package dev.logkv.engine.index;

import dev.logkv.engine.index.Rows.IndexRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The indexes that a write to a bucket must maintain. Immutable.
 *
 * @param hasUndeclared whether the store has further indexes, whose functions this process does not
 *     know. They must be dropped before a write
 */
record Layout(List<Live> indexes, boolean hasUndeclared) {

    /**
     * A declared index with its place in the store.
     *
     * @param row its row as of the start or the end of its build
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Live(Declared declared, IndexRow row, byte[] prefix) {

        Live(Declared declared, IndexRow row) {
            this(declared, row, row.prefix());
        }

        String name() {
            return declared.name();
        }
    }

    /** Returns whether a write has no index to maintain or drop. */
    boolean isEmpty() {
        return indexes.isEmpty() && !hasUndeclared;
    }

    @Nullable Live find(String name) {
        for (Live live : indexes) {
            if (live.name().equals(name)) {
                return live;
            }
        }
        return null;
    }

    /** Returns the indexes, with one added or replaced. */
    List<Live> with(Live live) {
        var all = new ArrayList<>(indexes);
        all.removeIf(each -> each.name().equals(live.name()));
        all.add(live);
        return List.copyOf(all);
    }
}
