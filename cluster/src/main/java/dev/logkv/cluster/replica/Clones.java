package dev.logkv.cluster.replica;

import dev.logkv.LogKV;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.raft.LogEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The checkpoints that a node's replicas have made at a split, until they become the new shards'
 * stores. Each is named by its first slot, because the shard gets its number later. Thread-safe.
 */
public final class Clones {
    private final Path root;
    private final Set<Integer> present = ConcurrentHashMap.newKeySet();

    /** Finds the clones in the directory {@code node}, and deletes those that are incomplete. */
    public Clones(Path node) throws IOException {
        root = node.resolve("clones");
        DurableFiles.createDirectories(root);
        try (var paths = Files.newDirectoryStream(root)) {
            for (Path path : paths) {
                String name = String.valueOf(path.getFileName());
                if (name.matches("\\d{1,5}")) {
                    present.add(Integer.parseInt(name));
                } else {
                    DurableFiles.deleteRecursively(path);
                }
            }
        }
    }

    /** Never blocks. */
    public boolean has(int firstSlot) {
        return present.contains(firstSlot);
    }

    /** Clones a store that has applied all entries before a split, unless that was done already. */
    synchronized void create(int firstSlot, LogKV parent, LogEntry split) {
        if (has(firstSlot)) {
            return;
        }
        Path next = root.resolve(firstSlot + ".new");
        try {
            Files.createDirectories(next);
            parent.checkpoint(next.resolve("store"));
            DurableFiles.write(next.resolve("entry"), split.encode());
            DurableFiles.move(next, directory(firstSlot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        present.add(firstSlot);
    }

    /** Makes a clone a shard's store, unless that has one, and returns the split's entry. */
    public synchronized LogEntry moveTo(int firstSlot, ShardDirectory shard) throws IOException {
        Path store = directory(firstSlot).resolve("store");
        if (Files.exists(store) && !Files.exists(shard.store())) {
            DurableFiles.createDirectories(shard.root());
            DurableFiles.move(store, shard.store());
        }
        return LogEntry.decode(
                Objects.requireNonNull(DurableFiles.read(directory(firstSlot).resolve("entry"))));
    }

    void discard(int firstSlot) throws IOException {
        if (has(firstSlot)) {
            synchronized (this) {
                DurableFiles.deleteTree(directory(firstSlot));
                present.remove(firstSlot);
            }
        }
    }

    public void discardAll() throws IOException {
        for (int firstSlot : present) {
            discard(firstSlot);
        }
    }

    private Path directory(int firstSlot) {
        return root.resolve(Integer.toString(firstSlot));
    }
}
