package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pending changes of a text, by its original offsets. A change inside a range that is replaced
 * or removed is dropped, and so is the repetition of a change, as for {@code $[0,0]}.
 */
final class Edits {
    static final byte[] COMMA = Text.bytes(",");
    static final byte[] COLON = Text.bytes(":");

    /** The estimated heap size of a splice, with a short text of its own. */
    private static final int SPLICE_BYTES = 80;

    /**
     * Replaces a range, which may be empty, with the concatenation of some parts.
     *
     * @param childChange by how much that changes the children of the tail's container at {@code
     *     depth}
     */
    record Splice(int from, int to, List<byte[]> parts, int depth, int childChange) {
        Splice(int from, int to, List<byte[]> parts) {
            this(from, to, parts, 0, 0);
        }

        long addedBytes() {
            long bytes = 0;
            for (byte[] part : parts) {
                bytes += part.length;
            }
            return bytes;
        }
    }

    private final JsonText text;
    private final List<Splice> splices = new ArrayList<>();
    private final List<Place> removed = new ArrayList<>();

    /** The changes to the children of the containers in the text's tail, by depth. */
    private final Map<Integer, Integer> childChanges = new HashMap<>(0);

    /** For such an object, the greatest of the names that are added. */
    private final Map<Integer, byte[]> addedNames = new HashMap<>(0);

    private boolean isSettled;

    Edits(JsonText text) {
        this.text = text;
    }

    boolean isEmpty() {
        return splices.isEmpty() && removed.isEmpty();
    }

    void replace(Place place, byte[] value) {
        add(new Splice(place.value(), text.end(place), List.of(value)));
    }

    /** Removes a member or an element, with one of its commas. */
    void remove(Place child) {
        text.work().reserve(Place.BYTES);
        removed.add(child);
    }

    /**
     * Replaces a range inside a container or a string. The parts include any commas.
     *
     * @param childChange by how much the number of the container's children changes
     */
    void splice(Place parent, int from, int to, List<byte[]> parts, int childChange) {
        add(
                new Splice(
                        from,
                        to,
                        parts,
                        parent.depth(),
                        parent.isRoot() || text.tail().of(parent) != null ? childChange : 0));
    }

    /**
     * Adds children at the end of a container.
     *
     * @param parts their text, with a {@link #COMMA} as the part before each. A member's next part
     *     is its quoted name, with or without the colon
     * @param isOnly whether the container will have no other child, so that the comma is omitted
     */
    void append(Place parent, List<byte[]> parts, int count, boolean isOnly) {
        int end = text.end(parent) - 1;
        if (end + 1 == text.length() - parent.depth()
                && end - parent.value() > Elements.PAGE_BYTES) {
            var _ = text.count(parent); // adds it to the tail
        }
        for (int i = 1;
                i < parts.size()
                        && text.tail().of(parent) != null
                        && text.kind(parent) == Kind.OBJECT;
                i++) {
            if (Arrays.equals(parts.get(i - 1), COMMA)) {
                byte[] name = parts.get(i);
                addedNames.merge(
                        parent.depth(),
                        name[name.length - 1] == ':' ? Arrays.copyOf(name, name.length - 1) : name,
                        Edits::greater);
            }
        }
        splice(parent, end, end, parts.subList(isOnly ? 1 : 0, parts.size()), count);
    }

    /** Returns the number of the root's children after the changes, unless it is replaced. */
    int rootCount() {
        settle();
        return text.count(Place.ROOT) + childChanges.getOrDefault(0, 0);
    }

    /**
     * Returns the {@link Tail} that the text has after the changes. The changes must not replace
     * the root.
     */
    Tail tail() {
        settle();
        var tail = new Tail();
        for (Tail.Container old : text.tail().containers()) {
            Place place = old.place();
            int end = text.end(place);
            int shift = 0;
            for (Splice splice : splices) {
                if (splice.to() <= place.entry() && !place.isRoot()) {
                    shift += (int) splice.addedBytes() - (splice.to() - splice.from());
                } else if (!place.isRoot()
                        && (splice.from() <= place.value() || splice.from() >= end)) {
                    // This container is replaced, removed or no longer the last child, so neither
                    // it nor the containers inside it belong to the new tail.
                    return tail;
                }
            }
            byte[] nameMax =
                    old.nameMax().length == 0
                            ? old.nameMax()
                            : greater(
                                    old.nameMax(),
                                    addedNames.getOrDefault(place.depth(), old.nameMax()));
            tail.add(
                    new Tail.Container(
                            new Place(place.entry() + shift, place.value() + shift, place.depth()),
                            old.count() + childChanges.getOrDefault(place.depth(), 0),
                            nameMax.length > Tail.NAME_BYTES_MAX ? Bytes.EMPTY : nameMax));
        }
        return tail;
    }

    private static byte[] greater(byte[] name, byte[] other) {
        return Tail.NAME_ORDER.compare(name, other) >= 0 ? name : other;
    }

    /** Returns the length of the changed text. */
    long length() {
        long length = text.length();
        for (Splice splice : splices()) {
            length += splice.addedBytes() - (splice.to() - splice.from());
        }
        return length;
    }

    /** Returns the changes in order and without overlaps. No change may be added afterwards. */
    List<Splice> splices() {
        settle();
        return splices;
    }

    /** Writes the changed text into an array at an offset, and returns its end. */
    int applyTo(byte[] target, int offset) {
        ByteBuffer out = ByteBuffer.wrap(target).position(offset);
        int read = 0;
        for (Splice splice : splices()) {
            text.copy(read, splice.from(), out::put);
            splice.parts().forEach(out::put);
            read = splice.to();
        }
        text.copy(read, text.length(), out::put);
        return out.position();
    }

    private void add(Splice splice) {
        text.work().reserve(SPLICE_BYTES);
        text.work().visit(splice.addedBytes());
        splices.add(splice);
    }

    private void settle() {
        if (isSettled) {
            return;
        }
        isSettled = true;
        spliceRemovals();
        splices.sort(Comparator.comparingInt(Splice::from));
        int kept = 0;
        for (int i = 0; i < splices.size(); i++) {
            Splice splice = splices.get(i);
            if (kept == 0 || follows(splice, splices.get(kept - 1))) {
                splices.set(kept++, splice);
                if (splice.childChange() != 0) {
                    childChanges.merge(splice.depth(), splice.childChange(), Integer::sum);
                }
            }
        }
        splices.subList(kept, splices.size()).clear();
    }

    private static boolean follows(Splice splice, Splice earlier) {
        return splice.from() > earlier.from() && splice.from() >= earlier.to();
    }

    /** Turns each run of removed siblings into one splice, so that they do not share a comma. */
    private void spliceRemovals() {
        removed.sort(Comparator.comparingInt(Place::entry));
        for (int i = 0; i < removed.size(); ) {
            int from = removed.get(i).entry();
            int to = from - 1;
            for (; i < removed.size() && removed.get(i).entry() <= to + 1; i++) {
                Place child = removed.get(i);
                if (child.entry() == to + 1) {
                    to = text.end(child);
                    Tail.Container parent = text.tail().at(child.depth() - 1);
                    if (child.depth() == 1
                            || (parent != null && child.entry() > parent.place().value())) {
                        childChanges.merge(child.depth() - 1, -1, Integer::sum);
                    }
                }
            }
            if (text.at(to) == ',') {
                to++;
            } else if (text.at(from - 1) == ',') {
                from--;
            }
            add(new Splice(from, to, List.of()));
        }
    }
}
