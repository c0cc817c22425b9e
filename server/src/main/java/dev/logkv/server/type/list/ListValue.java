package dev.logkv.server.type.list;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A list. A {@link Chunk} at each end is stored inline, in the key's own entry. Most pushes and
 * pops touch only that entry, and a short list needs no other entries. The chunks between the ends
 * are in a {@link ChunkTree}. The caller saves the key after a change. Not thread-safe.
 */
public final class ListValue {

    /** Receives an element as a part of an array, which it must not modify. */
    public interface Visitor {
        void visit(byte[] array, int from, int length);
    }

    private final Item item;
    private final ChunkTree tree;
    private Chunk left;
    private Chunk right;

    /** Wraps a key that is a list or absent. An absent one reads as empty. */
    public ListValue(Item item) {
        ByteBuffer body = ByteBuffer.wrap(item.body());
        this.item = item;
        this.left = body.hasRemaining() ? Chunk.decode(body) : Chunk.EMPTY;
        this.right = body.hasRemaining() ? Chunk.decode(body) : Chunk.EMPTY;
        this.tree = new ChunkTree(item, body);
    }

    public long size() {
        return left.count() + tree.count() + right.count();
    }

    /**
     * Visits the elements from index {@code from}, inclusive, to {@code to}, exclusive, starting at
     * the end {@code first}.
     */
    public void forEach(long from, long to, ListEnd first, Visitor visitor) {
        walk(
                new ChunkWalk(
                        from,
                        to,
                        first,
                        (walk, start, chunk) -> {
                            walk.inside(start, chunk).forEach(first, visitor);
                            return null;
                        }));
    }

    /**
     * Reports the indexes of the elements that equal {@code element}, for as long as the receiver
     * returns true.
     *
     * @param depth how many elements to compare at most
     */
    void find(byte[] element, ListEnd first, long depth, LongPredicate receiver) {
        boolean forward = first == ListEnd.LEFT;
        walkFrom(
                first,
                depth,
                (walk, start, chunk) -> {
                    BitSet matches = chunk.matches(element);
                    while (!matches.isEmpty()) {
                        int index = forward ? matches.nextSetBit(0) : matches.length() - 1;
                        matches.clear(index);
                        if (!walk.overlaps(start + index, 1) || !receiver.test(start + index)) {
                            walk.stop();
                            break;
                        }
                    }
                    return null;
                });
    }

    /** Adds elements to an end, one after the other. The list is created if it is absent. */
    public void push(ListEnd end, List<byte[]> elements) {
        if (!item.exists()) {
            item.reset(Type.LIST);
        }
        for (byte[] element : elements) {
            Chunk added = Chunk.of(element);
            Chunk old = end == ListEnd.LEFT ? left : right;
            if (old.hasRoomFor(added)) {
                setEnd(end, end == ListEnd.LEFT ? added.concat(old) : old.concat(added));
            } else if (added.isLarge()) {
                replaceEnd(end, end == ListEnd.LEFT ? List.of(added, old) : List.of(old, added));
            } else {
                tree.add(end, List.of(old));
                setEnd(end, added);
            }
        }
        update();
    }

    /**
     * Removes up to a number of elements from an end.
     *
     * @param visitor receives them, outermost first; if null, they are not read
     */
    void pop(ListEnd end, long count, @Nullable Visitor visitor) {
        Chunk[] rest = {Chunk.EMPTY};
        walkFrom(
                end,
                count,
                (walk, start, chunk) -> {
                    if (visitor != null) {
                        walk.inside(start, chunk).forEach(end, visitor);
                    }
                    rest[0] = walk.beyond(start, chunk);
                    return List.of();
                });
        if (count > 0) {
            // What is left of the last chunk becomes inline, ready for the next pop.
            setEnd(end, rest[0]);
            update();
        }
    }

    /** Replaces the element at an index, which must exist. */
    void set(long index, byte[] element) {
        splice(index, 0, 1, element);
    }

    /** Inserts an element to the left or right of an index, which must exist. */
    void insert(long index, ListEnd side, byte[] element) {
        int shift = side == ListEnd.LEFT ? 0 : 1;
        splice(index, shift, shift, element);
    }

    /**
     * Removes up to {@code countMax} occurrences of an element, and returns how many it removed.
     * The limit must be positive.
     */
    long remove(byte[] element, ListEnd first, long countMax) {
        long before = size();
        long[] allowed = {countMax};
        walkFrom(
                first,
                before,
                (walk, _, chunk) -> {
                    BitSet matches = chunk.matches(element);
                    for (long extra = matches.cardinality() - allowed[0]; extra > 0; extra--) {
                        matches.clear(
                                first == ListEnd.LEFT
                                        ? matches.length() - 1
                                        : matches.nextSetBit(0));
                    }
                    allowed[0] -= matches.cardinality();
                    if (allowed[0] == 0) {
                        walk.stop();
                    }
                    return matches.isEmpty() ? null : List.of(chunk.without(matches));
                });
        update();
        return before - size();
    }

    /**
     * Replaces the elements from {@code index + from}, inclusive, to {@code index + to}, exclusive,
     * with one element. That range must be within the chunk that contains {@code index}.
     */
    private void splice(long index, int from, int to, byte[] element) {
        walk(
                new ChunkWalk(
                        index,
                        index + 1,
                        ListEnd.LEFT,
                        (_, start, chunk) -> {
                            int base = (int) (index - start);
                            return chunk.splice(base + from, base + to, element);
                        }));
        update();
    }

    /** Walks over at most {@code count} elements, starting at one end of the list. */
    private void walkFrom(ListEnd end, long count, ChunkWalk.Step step) {
        long from = end == ListEnd.LEFT ? 0 : Math.max(0, size() - count);
        walk(new ChunkWalk(from, from + count, end, step));
    }

    private void walk(ChunkWalk walk) {
        boolean forward = walk.first() == ListEnd.LEFT;
        long rightStart = left.count() + tree.count();
        List<Chunk> near = forward ? walk.visit(0, left) : walk.visit(rightStart, right);
        tree.walk(walk, left.count());
        List<Chunk> far = forward ? walk.visit(rightStart, right) : walk.visit(0, left);
        replaceEnd(ListEnd.LEFT, forward ? near : far);
        replaceEnd(ListEnd.RIGHT, forward ? far : near);
    }

    /**
     * Replaces the inline chunk at one end, unless {@code chunks} is null. A single small chunk
     * stays inline; any other replacement goes into the tree.
     */
    private void replaceEnd(ListEnd end, @Nullable List<Chunk> chunks) {
        if (chunks == null) {
            return;
        }
        if (chunks.size() == 1 && !chunks.getFirst().isLarge()) {
            setEnd(end, chunks.getFirst());
            return;
        }
        setEnd(end, Chunk.EMPTY);
        if (!chunks.isEmpty()) {
            tree.add(end, chunks);
        }
    }

    private void setEnd(ListEnd end, Chunk chunk) {
        if (end == ListEnd.LEFT) {
            left = chunk;
        } else {
            right = chunk;
        }
    }

    private void update() {
        ByteBuffer body =
                ByteBuffer.allocate(
                        left.encodedLength() + right.encodedLength() + tree.encodedLength());
        left.encode(body);
        right.encode(body);
        tree.encode(body);
        item.setBody(body.array());
        item.setSize(size());
    }
}
