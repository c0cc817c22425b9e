package dev.logkv.server.type.json;

import dev.logkv.server.resp.Text;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The pending changes of a text, by its original offsets. A change inside a range that is replaced
 * or removed is dropped, and so is the repetition of a change, as for {@code $[0,0]}.
 */
final class Edits {
    static final byte[] COMMA = Text.bytes(",");
    static final byte[] COLON = Text.bytes(":");

    /** The estimated heap size of a splice, with a short text of its own. */
    private static final int SPLICE_BYTES = 80;

    /** Replaces a range, which may be empty, with the concatenation of some parts. */
    record Splice(int from, int to, List<byte[]> parts) {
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
    private int rootChange;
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
        add(new Splice(from, to, parts));
        rootChange += parent.isRoot() ? childChange : 0;
    }

    /**
     * Adds children at the end of a container.
     *
     * @param parts their text, which begins with a {@link #COMMA}
     * @param isOnly whether the container will have no other child, so that the comma is omitted
     */
    void append(Place parent, List<byte[]> parts, int count, boolean isOnly) {
        int end = text.end(parent) - 1;
        splice(parent, end, end, parts.subList(isOnly ? 1 : 0, parts.size()), count);
    }

    /** Returns the number of the root's children after the changes, unless it is replaced. */
    int rootCount() {
        settle();
        return text.count(Place.ROOT) + rootChange;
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
                    rootChange -= child.depth() == 1 ? 1 : 0;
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
