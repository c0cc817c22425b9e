package dev.logkv.server.type.list;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Remains;
import dev.logkv.server.keyspace.Varints;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies the elements that a repair has left of a list, in order. A lost node of the tree loses all
 * below it.
 */
public record ListSalvage(Remains remains, Item target) {

    public void run() {
        ByteBuffer body = ByteBuffer.wrap(remains.item().body());
        Chunk left = Chunk.decode(body);
        Chunk right = Chunk.decode(body);
        copy(left.bytes());
        var tree = new ChunkTree(remains.item(), body);
        if (tree.count() > 0) {
            walk(tree.root(), tree.height());
        }
        copy(right.bytes());
    }

    private void walk(Link link, int level) {
        byte[] entry = remains.get(ChunkTree.key(link.number()));
        if (entry != null && level > 0) {
            links(entry).forEach(child -> walk(child, level - 1));
        } else if (entry != null
                && entry.length == link.length()) { // another length is another version
            copy(entry);
        }
    }

    private static List<Link> links(byte[] node) {
        try {
            return new EncodedNode(node).links();
        } catch (BufferUnderflowException _) {
            return List.of(); // an older entry with this number was a chunk
        }
    }

    private void copy(byte[] chunk) {
        var elements = new ArrayList<byte[]>();
        for (ByteBuffer source = ByteBuffer.wrap(chunk); source.hasRemaining(); ) {
            elements.add(Varints.getPrefixed(source));
        }
        if (!elements.isEmpty()) {
            new ListValue(target).push(ListEnd.RIGHT, elements);
            remains.pause().run();
        }
    }
}
