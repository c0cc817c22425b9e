package dev.logkv.server.type.zset;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.zset.RankNode.Link;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A counted B+ tree whose leaves are ranges of a large sorted set's score index. The root is in the
 * key's body, and a set without a body is a single leaf. A leaf may have any size, so writers only
 * keep the counts and {@link KeyList}s exact; {@link KeyRanks} divides the leaves and adds the
 * lists. Empty leaves and nodes are deleted, but none are merged. The caller saves the key after a
 * change. Not thread-safe.
 */
final class RankTree {

    /**
     * A range of the score index, the number of its keys, and of those before it.
     *
     * @param list the number of its {@link KeyList}, if it has one
     */
    record Leaf(Range range, long count, long countBefore, long list) {}

    /** The first byte of a node's or list's key among the elements. On disk: never renumber. */
    private static final long NODE = 3;

    /** Every change of a score rewrites up to two nodes per level. */
    private static final int LINKS_MAX = 24;

    /** A leaf that grows beyond this loses its list, and can then be divided. */
    private static final int LISTED_KEYS_MAX = 48;

    private final Item item;
    private final Elements elements;
    private long serial;
    private byte[] root;

    RankTree(Item item) {
        this.item = item;
        elements = item.elements();
        if (exists(item)) {
            ByteBuffer body = ByteBuffer.wrap(item.body());
            serial = Varints.get(body);
            root = Arrays.copyOfRange(item.body(), body.position(), body.limit());
        } else {
            root = RankNode.encode(List.of(new Link(Bytes.EMPTY, item.size(), RankNode.LEAF)));
        }
    }

    /** Returns whether a large sorted set has a tree. */
    static boolean exists(Item item) {
        return item.body().length > 0;
    }

    /** Counts a key that enters the index (1) or leaves it (-1), if there is a tree. */
    static void count(Item item, byte[] key, int change) {
        if (exists(item)) {
            var tree = new RankTree(item);
            tree.setRoot(tree.count(tree.root, key, change));
        }
    }

    /** Counts the replacement of a key. The nodes above both keys stay as they are. */
    static void move(Item item, byte[] from, byte[] to) {
        if (exists(item)) {
            new RankTree(item).move(from, to);
        }
    }

    Leaf leafOf(byte[] key) {
        return descend((node, _) -> node.seek(key));
    }

    /** Returns the leaf with a rank, which must exist. */
    Leaf leafAt(long rank) {
        return descend((node, before) -> node.seek(rank - before));
    }

    byte @Nullable [] listOf(Leaf leaf) {
        return leaf.list() == RankNode.LEAF ? null : read(leaf.list());
    }

    /**
     * Divides a leaf without a list at a key, from which on it has some of its keys, but not all.
     */
    void divide(byte[] start, long upperCount) {
        Link upper = divide(root, this::setRoot, new Link(start, upperCount, RankNode.LEAF));
        if (upper != null) {
            setRoot(RankNode.encode(List.of(add(RankNode.decode(root)), upper)));
        }
    }

    /** Gives the leaf of a key a {@link KeyList}, which it must lack. */
    void attach(byte[] key, byte[] list) {
        long number = 2 * ++serial;
        write(number, list);
        long parent = 0;
        RankNode node = new RankNode(root).seek(key);
        while (!node.isLeaf()) {
            parent = node.child();
            node = new RankNode(read(parent)).seek(key);
        }
        byte[] changed = node.with(node.count(), number);
        if (parent != 0) {
            write(parent, changed);
        }
        setRoot(parent == 0 ? changed : root);
    }

    private Leaf descend(ObjLongConsumer<RankNode> seeker) {
        byte[] start = Bytes.EMPTY;
        byte[] end = null;
        long before = 0;
        for (var node = new RankNode(root); ; node = new RankNode(read(node.child()))) {
            seeker.accept(node, before);
            start = node.start(start);
            end = node.end(end);
            before += node.countBefore();
            if (node.isLeaf()) {
                return new Leaf(Range.of(start, end), node.count(), before, node.child());
            }
        }
    }

    private void move(byte[] from, byte[] to) {
        boolean rises = Arrays.compareUnsigned(from, to) < 0;
        byte[] bytes = root;
        Consumer<byte[]> writer = this::setRoot;
        while (true) {
            RankNode node = new RankNode(bytes).seek(rises ? from : to);
            int lower = node.index();
            if (node.seek(rises ? to : from).index() != lower
                    || (node.isLeaf() && node.child() != RankNode.LEAF)) {
                writer.accept(count(count(bytes, to, 1), from, -1));
                return;
            }
            if (node.child() == RankNode.LEAF) {
                return;
            }
            bytes = read(node.child());
            writer = changed -> write(node.child(), changed);
        }
    }

    /** Changes the nodes below one, and returns its new content. */
    private byte[] count(byte[] bytes, byte[] key, int change) {
        RankNode node = new RankNode(bytes).seek(key);
        long child = node.child();
        long count = node.count() + change;
        if (!node.isLeaf()) {
            write(child, count(read(child), key, change));
        } else if (child != RankNode.LEAF) {
            if (count > LISTED_KEYS_MAX || key.length > KeyList.KEY_BYTES_MAX) {
                write(child, Bytes.EMPTY);
                return node.with(count, RankNode.LEAF);
            }
            byte[] list = read(child);
            write(child, change > 0 ? KeyList.with(list, key) : KeyList.without(list, key));
        }
        return node.with(count, child);
    }

    /** Adds a leaf below a node. If that node is split, it returns the link to the upper half. */
    private @Nullable Link divide(byte[] bytes, Consumer<byte[]> writer, Link leaf) {
        RankNode node = new RankNode(bytes).seek(leaf.start());
        long child = node.child();
        Link upper =
                child == RankNode.LEAF
                        ? leaf
                        : divide(read(child), changed -> write(child, changed), leaf);
        if (upper == null) {
            return null;
        }
        byte[] divided = node.dividedBy(upper);
        if (new RankNode(divided).countLinks() <= LINKS_MAX) {
            writer.accept(divided);
            return null;
        }
        List<Link> links = RankNode.decode(divided);
        // Leaves are mostly divided in key order, so the part that they have passed stays full.
        int kept = Math.clamp(node.index(), LINKS_MAX / 4, 3 * LINKS_MAX / 4);
        Link added = add(links.subList(kept, links.size()));
        writer.accept(RankNode.encode(links.subList(0, kept)));
        setRoot(root); // stores the serial number
        return added;
    }

    private Link add(List<Link> links) {
        long number = 2 * ++serial + 1;
        write(number, RankNode.encode(links));
        return new Link(
                links.getFirst().start(), links.stream().mapToLong(Link::count).sum(), number);
    }

    private void setRoot(byte[] node) {
        root = node;
        item.setBody(node.length == 0 ? node : Bytes.concat(Varints.encode(serial), node));
    }

    /** Reads a node, which the commands of a round have in common, or a list. */
    private byte[] read(long number) {
        byte[] key = key(number);
        return Objects.requireNonNull(
                number % 2 == 0 ? elements.get(key) : elements.getShared(key),
                "a rank tree lacks a node");
    }

    private void write(long number, byte[] node) {
        if (node.length == 0) {
            elements.delete(key(number));
        } else {
            elements.put(key(number), node);
        }
    }

    private static byte[] key(long number) {
        return Bytes.ofLong(NODE << 56 | number);
    }
}
