package dev.logkv.tests.model;

import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.tests.support.CursorMove;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The reference model of a cursor: a position in a {@link TreeMap} of the selected entries. */
final class ModelCursor {

    /** In the direction of the range. */
    private final NavigableMap<byte[], Entry> entries;

    private @Nullable Entry current;
    private boolean isAfterLast;

    /** Creates a cursor over those entries of a store that are live at a time. */
    ModelCursor(NavigableMap<byte[], Entry> all, Range range, long nowMillis) {
        Comparator<byte[]> ascending = Arrays::compareUnsigned;
        entries = new TreeMap<>(range.isReversed() ? ascending.reversed() : ascending);
        for (Entry entry : (range.isReversed() ? all.descendingMap() : all).values()) {
            boolean isLive = entry.expiry() == null || entry.expiry().toEpochMilli() > nowMillis;
            if (isLive && range.contains(entry.key()) && entries.size() < range.limit()) {
                entries.put(entry.key(), entry);
            }
        }
    }

    /** Makes a move, and returns the entry that it finds, or null. */
    @Nullable Entry move(CursorMove move, byte[] key) {
        Map.Entry<byte[], Entry> found =
                switch (move) {
                    case NEXT -> next();
                    case PREVIOUS -> previous();
                    case SEEK -> entries.ceilingEntry(key);
                    case SEEK_FOR_PREVIOUS -> entries.floorEntry(key);
                    case FIRST -> entries.firstEntry();
                    case LAST -> entries.lastEntry();
                };
        current = found == null ? null : found.getValue();
        isAfterLast = !move.isBackwards();
        return current;
    }

    private Map.@Nullable Entry<byte[], Entry> next() {
        if (current != null) {
            return entries.higherEntry(current.key());
        }
        return isAfterLast ? null : entries.firstEntry();
    }

    private Map.@Nullable Entry<byte[], Entry> previous() {
        if (current != null) {
            return entries.lowerEntry(current.key());
        }
        return isAfterLast ? entries.lastEntry() : null;
    }
}
