package dev.logkv.server.type.list;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored chunks of a list, as the leaves of a counted B+ tree: each link says how many elements
 * are below it. Finding an index or replacing a chunk touches one entry per level, with point reads
 * only, so the tombstones of a queue are never scanned. Not thread-safe.
 *
 * <p>Nodes are split when they overflow and deleted when they are empty, but never merged. The
 * height is therefore logarithmic in the number of insertions since the tree was last empty.
 *
 * <p>Entries are numbered downwards from -1 for growth at the left end, and otherwise upwards from
 * 0. Neighbors thus tend to have consecutive numbers, and can be removed as a range.
 */
final class ChunkTree {
    private static final int LINKS_MAX = 32;

    /** The longest run of entries that is deleted one by one. */
    private static final int POINT_DELETES_MAX = 32;

    /**
     * The most unlinked entries that a walk collects before it deletes them, to bound its memory.
     */
    private static final int DROPPED_MAX = 1 << 15;

    private final Item item;
    private Link root = Link.NONE;

    /** The number of levels of nodes; 0 if the root is a chunk. */
    private int height;

    private long leftNumbers;
    private long rightNumbers;

    /**
     * The end at which the list is growing. New entries get negative numbers if it is the left end.
     */
    private ListEnd growing = ListEnd.RIGHT;

    /** The numbers of the entries that the current walk has unlinked. */
    private long[] dropped = {};

    private int droppedCount;

    /** Reads what {@link #encode} wrote, which is nothing for an empty tree. */
    ChunkTree(Item item, ByteBuffer source) {
        this.item = item;
        if (source.hasRemaining()) {
            height = source.get();
            leftNumbers = Varints.get(source);
            rightNumbers = Varints.get(source);
            root = Link.decode(source);
        }
    }

    void encode(ByteBuffer target) {
        if (count() > 0) {
            target.put((byte) height);
            Varints.put(target, leftNumbers);
            Varints.put(target, rightNumbers);
            root.encode(target);
        }
    }

    int encodedLength() {
        return count() == 0
                ? 0
                : 1
                        + Varints.length(leftNumbers)
                        + Varints.length(rightNumbers)
                        + root.encodedLength();
    }

    /** Returns the number of elements. */
    long count() {
        return root.count();
    }

    /** Adds chunks, which are in the list's order, at an end. Empty ones are ignored. */
    void add(ListEnd end, List<Chunk> chunks) {
        growing = end;
        if (count() == 0) {
            setRoot(putChunks(chunks, Link.NONE, Chunk.EMPTY));
        } else {
            long index = end == ListEnd.LEFT ? 0 : count() - 1;
            ChunkWalk.Step extend =
                    (_, _, outermost) -> {
                        var all = new ArrayList<>(chunks);
                        all.add(end == ListEnd.LEFT ? all.size() : 0, outermost);
                        return all;
                    };
            walk(new ChunkWalk(index, index + 1, end, extend), 0);
        }
        growing = ListEnd.RIGHT;
    }

    /**
     * Runs a walk over the tree's chunks.
     *
     * @param start the list index of the tree's first element
     */
    void walk(ChunkWalk walk, long start) {
        List<Link> links = walk.overlaps(start, count()) ? walk(walk, start, root, height) : null;
        if (links != null) {
            setRoot(links);
            deleteDropped();
        }
    }

    /**
     * Walks the subtree of {@code link}. Returns the links that replace it, or null if the subtree
     * is unchanged.
     */
    private @Nullable List<Link> walk(ChunkWalk walk, long start, Link link, int level) {
        if (level == 0) {
            Chunk chunk = Chunk.stored((int) link.count(), link.length(), () -> readChunk(link));
            List<Chunk> chunks = walk.visit(start, chunk);
            return chunks == null ? null : putChunks(chunks, link, chunk);
        }
        EncodedNode node = readNode(link);
        boolean forward = walk.first() == ListEnd.LEFT;
        // The visited children are adjacent. These links replace them, in the list's order.
        var visited = new ArrayList<Link>(2);
        int visitedFrom = node.bytes().length;
        int visitedTo = 0;
        long count = link.count();
        boolean changed = false;
        long passed = 0;
        int offset = forward ? 0 : node.bytes().length;
        while (walk.overlaps(forward ? start + passed : start, link.count() - passed)) {
            int from = forward ? offset : node.startBefore(offset);
            Link child = node.linkAt(from);
            int to = from + child.encodedLength();
            offset = forward ? to : from;
            long childStart = start + (forward ? passed : link.count() - passed - child.count());
            passed += child.count();
            if (walk.overlaps(childStart, child.count())) {
                List<Link> links = walk(walk, childStart, child, level - 1);
                changed |= links != null;
                count += links == null ? 0 : countOf(links) - child.count();
                visited.addAll(
                        forward ? visited.size() : 0, links == null ? List.of(child) : links);
                visitedFrom = Math.min(visitedFrom, from);
                visitedTo = Math.max(visitedTo, to);
            }
        }
        if (!changed) {
            return null;
        }
        EncodedNode result = node.replace(visitedFrom, visitedTo, visited);
        if (count == 0 || (visited.size() > 1 && result.linkCount() > LINKS_MAX)) {
            return putNodes(result.links(), link);
        }
        return List.of(new Link(put(link, result.bytes()), count, 0));
    }

    private void setRoot(List<Link> links) {
        List<Link> top = links;
        for (; top.size() > 1; height++) {
            top = putNodes(top, Link.NONE);
        }
        root = top.isEmpty() ? Link.NONE : top.getFirst();
        height = top.isEmpty() ? 0 : height;
        // Only a deletion can leave the root with a single child.
        for (; droppedCount > 0 && height > 0; height--) {
            Link first = readNode(root).linkAt(0);
            if (first.count() < root.count()) {
                break;
            }
            drop(root);
            root = first;
        }
    }

    /** Stores chunks in place of an old one, which is not rewritten if it is among them. */
    private List<Link> putChunks(List<Chunk> chunks, Link oldLink, Chunk old) {
        Link free = chunks.contains(old) ? Link.NONE : oldLink;
        var links = new ArrayList<Link>(chunks.size());
        for (Chunk chunk : chunks) {
            if (chunk.count() > 0 && chunk.equals(old)) {
                links.add(oldLink);
            } else if (chunk.count() > 0) {
                links.add(new Link(put(free, chunk.bytes()), chunk.count(), chunk.length()));
                free = Link.NONE;
            }
        }
        drop(free);
        return links;
    }

    /** Divides links evenly among as few nodes as possible, in place of an old node. */
    private List<Link> putNodes(List<Link> children, Link old) {
        int size = children.size();
        int nodes = Math.ceilDiv(size, LINKS_MAX);
        Link free = old;
        var links = new ArrayList<Link>(nodes);
        for (int i = 0; i < nodes; i++) {
            List<Link> part = children.subList(i * size / nodes, (i + 1) * size / nodes);
            links.add(new Link(put(free, EncodedNode.of(part).bytes()), countOf(part), 0));
            free = Link.NONE;
        }
        drop(free);
        return links;
    }

    /**
     * Stores a chunk or node, and returns its entry number. Reuses the number of {@code free},
     * unless that is {@link Link#NONE}.
     */
    private long put(Link free, byte[] value) {
        long number =
                free.count() > 0
                        ? free.number()
                        : growing == ListEnd.LEFT ? -(++leftNumbers) : rightNumbers++;
        item.elements().put(key(number), value);
        return number;
    }

    private static long countOf(List<Link> links) {
        long count = 0;
        for (int i = 0; i < links.size(); i++) {
            count += links.get(i).count();
        }
        return count;
    }

    private EncodedNode readNode(Link link) {
        return new EncodedNode(linked(item.elements().getShared(key(link.number()))));
    }

    private byte[] readChunk(Link link) {
        return linked(item.elements().get(key(link.number())));
    }

    private static byte[] linked(byte @Nullable [] entry) {
        return Objects.requireNonNull(entry, "a list links to a missing entry");
    }

    private void drop(Link link) {
        if (link.count() == 0) {
            return;
        }
        if (droppedCount == DROPPED_MAX) {
            deleteDropped();
        } else if (droppedCount == dropped.length) {
            dropped = Arrays.copyOf(dropped, Math.max(4, 2 * droppedCount));
        }
        dropped[droppedCount++] = link.number();
    }

    private void deleteDropped() {
        Arrays.sort(dropped, 0, droppedCount);
        int from = 0;
        for (int to = 1; to <= droppedCount; to++) {
            if (to == droppedCount || dropped[to] != dropped[to - 1] + 1) {
                delete(dropped[from], dropped[to - 1] + 1);
                from = to;
            }
        }
        droppedCount = 0;
    }

    private void delete(long from, long to) {
        if (to - from > POINT_DELETES_MAX) {
            item.elements().deleteLargeRange(Range.of(key(from), key(to)));
        } else {
            for (long number = from; number < to; number++) {
                item.elements().delete(key(number));
            }
        }
    }

    static byte[] key(long number) {
        return Bytes.ofLong(number ^ Long.MIN_VALUE);
    }

    Link root() {
        return root;
    }

    int height() {
        return height;
    }
}
