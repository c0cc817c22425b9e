package dev.logkv.cluster.replica;

import dev.logkv.LogKV;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.server.spi.FileRetry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Manages a node's <i>clones</i>. A clone is the checkpoint of a store that a replica takes when
 * its shard, the <i>parent</i>, splits. It is kept here until it becomes the store of the new
 * shard. Thread-safe.
 */
public final class Clones {
    /**
     * Identifies a clone before the new shard has a number.
     *
     * @param firstSlot the first hash slot of the new shard
     * @param parentGeneration the generation of the parent's Raft group. It is needed because a
     *     parent that has been recovered may split at the same slot again
     */
    public record Name(int firstSlot, int parentGeneration) {
        public static Name of(Placement placement, int shard) {
            return new Name(placement.slots(shard).first(), placement.parentGeneration(shard));
        }

        @Override
        public String toString() {
            return firstSlot + "-" + parentGeneration;
        }
    }

    /** A name that no file has. */
    private static final String ABSENT = "absent";

    private final Path root;
    private final Set<Name> present = ConcurrentHashMap.newKeySet();

    /** Finds the clones in the directory {@code node}, and deletes those that are incomplete. */
    public Clones(Path node) throws IOException {
        root = node.resolve("clones");
        DurableFiles.createDirectories(root);
        for (String name : DurableFiles.list(root)) {
            if (name.matches("\\d{1,5}-\\d{1,9}")) {
                String[] parts = name.split("-", 2);
                present.add(new Name(Integer.parseInt(parts[0]), Integer.parseInt(parts[1])));
            } else {
                DurableFiles.deleteRecursively(root.resolve(name));
            }
        }
    }

    /** Returns whether a clone exists. Never blocks. */
    public boolean has(Name name) {
        return present.contains(name);
    }

    /**
     * Returns whether files can be hard-linked and renamed between a directory and the clones'
     * directory. That fails even between two mounts of one file system. To detect this, the method
     * tries to rename a nonexistent file: Linux compares the mounts before it looks for the file.
     */
    public boolean reaches(Path directory) throws IOException {
        try {
            FileRetry.move(root.resolve(ABSENT), directory.resolve(ABSENT));
        } catch (AtomicMoveNotSupportedException _) {
            return false;
        } catch (NoSuchFileException _) {
            // Inconclusive: subvolumes share a mount, and other kernels look for the file first. So
            // compare the file stores too.
        }
        return Files.getFileStore(directory).equals(Files.getFileStore(root));
    }

    /**
     * Creates the clone for a split entry, unless it exists. The parent store must have applied
     * exactly the entries before the split.
     */
    synchronized void create(Name name, LogKV parent, LogEntry split) {
        if (has(name)) {
            return;
        }
        Path next = root.resolve(name + ".new");
        try {
            Files.createDirectories(next);
            parent.checkpoint(next.resolve("store"));
            DurableFiles.write(next.resolve("entry"), split.encode());
            DurableFiles.move(next, directory(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        present.add(name);
    }

    /** Renames a clone, if it exists, to the new generation of its recovered parent shard. */
    synchronized void inherit(Name old, int generation) throws IOException {
        if (has(old)) {
            var name = new Name(old.firstSlot(), generation);
            DurableFiles.move(directory(old), directory(name));
            present.add(name);
            present.remove(old);
        }
    }

    /**
     * Moves a clone into a shard's directory, unless the shard already has a store. Returns the log
     * entry of the split, or null if there is no such clone.
     */
    public @Nullable LogEntry moveTo(Name name, ShardDirectory shard) throws IOException {
        if (!has(name)) {
            return null;
        }
        Path store = directory(name).resolve("store");
        if (Files.exists(store) && !Files.exists(shard.store())) {
            DurableFiles.createDirectories(shard.root());
            DurableFiles.move(store, shard.store());
        }
        return LogEntry.decode(
                Objects.requireNonNull(DurableFiles.read(directory(name).resolve("entry"))));
    }

    public void discardIf(Predicate<Name> isUseless) throws IOException {
        for (Name name : Set.copyOf(present)) {
            if (isUseless.test(name)) {
                synchronized (this) {
                    DurableFiles.deleteTree(directory(name));
                    present.remove(name);
                }
            }
        }
    }

    private Path directory(Name name) {
        return root.resolve(name.toString());
    }
}
