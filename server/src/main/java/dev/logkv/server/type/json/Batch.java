package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the writes of one {@code JSON.MSET} to one large document, so that it is scanned and
 * rewritten once. It takes only writes that do not depend on each other. Not thread-safe.
 */
final class Batch {
    private final Item item;
    private final Work work;
    private final JsonText text;
    private final Edits edits;

    /** The ends of the replaced values by their starts. */
    private final TreeMap<Integer, Integer> replaced = new TreeMap<>();

    /** The new members of objects, by their quoted names. */
    private final TreeMap<Place, Map<Bytes, byte[]>> added =
            new TreeMap<>(Comparator.comparingInt(Place::value));

    Batch(Item item, Work work) {
        this.item = item;
        this.work = work;
        text = JsonValue.keepOpen(item, work);
        edits = new Edits(text);
    }

    /** Takes a write, or returns false if it must run alone, after {@link #save}. */
    boolean offer(Path path, JsonInput value) {
        if (path.isRoot() || !path.isDefinite()) {
            return false;
        }
        Place match = path.first(text);
        if (match != null) {
            int end = text.end(match);
            Place grown = added.ceilingKey(match);
            if (overlapsReplaced(match.value(), end) || (grown != null && grown.value() < end)) {
                return false;
            }
            JsonInput.checkDepth(match.depth() + value.levels());
            replaced.put(match.value(), end);
            edits.replace(match, value.bytes());
            return true;
        }
        Place parent = path.parent().first(text);
        if (parent == null
                || text.kind(parent) != Kind.OBJECT
                || overlapsReplaced(parent.value(), parent.value() + 1)
                || !(path.steps().getLast() instanceof Selector.Names(List<byte[]> names))) {
            return false;
        }
        JsonInput.checkDepth(parent.depth() + 1 + value.levels());
        added.computeIfAbsent(parent, _ -> new LinkedHashMap<>())
                .put(new Bytes(names.getFirst()), value.bytes());
        return true;
    }

    /** Applies the writes, after which the batch must not be used. */
    void save() {
        added.forEach((parent, members) -> {
            var parts = new ArrayList<byte[]>();
            members.forEach((name, value) ->
                    parts.addAll(List.of(Edits.COMMA, name.array(), Edits.COLON, value)));
            edits.append(parent, parts, members.size(), text.first(parent) == null);
        });
        if (!edits.isEmpty()) {
            JsonValue.edit(item, edits, work);
            item.save();
        }
    }

    private boolean overlapsReplaced(int from, int to) {
        Map.Entry<Integer, Integer> before = replaced.lowerEntry(to);
        return before != null && before.getValue() > from;
    }
}
