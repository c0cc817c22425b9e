package dev.logkv.server.type.json;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the children of one container by name or index. It remembers how far it has scanned, the
 * members that the command's paths name, and a place every few kilobytes, so that any number of
 * lookups cost about one scan. Not thread-safe.
 */
final class Children {
    /**
     * The distance between the places that are remembered. A smaller container is scanned again.
     */
    static final int STRIDE_BYTES = 2 << 10;

    private static final int KEPT_BYTES = 96;

    private final JsonText text;
    private final Map<ByteBuffer, Place> named = new HashMap<>();
    private final TreeMap<Integer, Place> marks = new TreeMap<>();

    /** The last child that was visited, or null after the end. */
    private @Nullable Place reached;

    private int reachedIndex;

    Children(JsonText text, Place first) {
        this.text = text;
        reached = first;
        marks.put(0, first);
        note(first);
    }

    /** Returns the member with a quoted name that one of the command's paths has, or null. */
    @Nullable Place member(byte[] name) {
        ByteBuffer key = ByteBuffer.wrap(name);
        Place found = named.get(key);
        while (found == null && reached != null) {
            found = step(reached) ? named.get(key) : null;
        }
        return found;
    }

    @Nullable Place element(long index) {
        while (reached != null && reachedIndex < index) {
            var _ = step(reached);
        }
        if (index >= reachedIndex) {
            return reached;
        }
        Map.Entry<Integer, Place> mark = Objects.requireNonNull(marks.floorEntry((int) index));
        return text.advance(mark.getValue(), index - mark.getKey());
    }

    /** Moves to the next child, and returns whether a path names it. */
    private boolean step(Place from) {
        Place next = text.next(from);
        reached = next;
        reachedIndex++;
        if (next != null
                && !next.isMember()
                && next.entry() - marks.lastEntry().getValue().entry()
                        >= Math.max(STRIDE_BYTES, text.length() >> 12)) {
            text.work().reserve(KEPT_BYTES);
            marks.put(reachedIndex, next);
        }
        return next != null && note(next);
    }

    private boolean note(Place child) {
        ByteBuffer name =
                child.isMember() && text.work().hasNameOfLength(child.nameEnd() - child.entry())
                        ? text.name(child)
                        : null;
        if (name == null || !text.work().hasName(name)) {
            return false;
        }
        text.work().reserve((long) KEPT_BYTES + name.capacity());
        named.put(name, child);
        return true;
    }
}
