package dev.logkv.testkit.fs;

import dev.logkv.engine.base.fs.LocalLocks;
import dev.logkv.testkit.fs.PendingOperation.Create;
import dev.logkv.testkit.fs.PendingOperation.OfDirectory;
import dev.logkv.testkit.fs.PendingOperation.Rename;
import dev.logkv.testkit.fs.PendingOperation.Unlink;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a simulated directory, shared by all its handles: its current and durable entries,
 * and its locks.
 */
public final class DirectoryNode {

    public Path path;

    /** The entries after a power loss in which no pending operation survives. */
    final SortedMap<String, Inode> durable = new TreeMap<>();

    /** The entries that running processes see. */
    final SortedMap<String, Inode> current = new TreeMap<>();

    final List<OfDirectory> pending = new ArrayList<>();

    @Nullable SimulatedDirectory lockedBy;

    final LocalLocks locks = new LocalLocks();

    /** The handles that hold the shared lock, which prevents files from being recycled. */
    final Set<SimulatedDirectory> readers = new HashSet<>();

    DirectoryNode(Path path) {
        this.path = path;
    }

    /** Makes everything pending durable. */
    void sync() {
        pending.forEach(operation -> apply(operation, durable));
        pending.clear();
    }

    /** Applies an operation to a set of entries, which may be missing earlier operations. */
    static void apply(OfDirectory operation, Map<String, Inode> entries) {
        switch (operation) {
            case Create create -> entries.put(create.name(), create.inode());
            case Rename rename -> {
                entries.remove(rename.from(), rename.inode());
                entries.put(rename.to(), rename.inode());
            }
            case Unlink unlink -> entries.remove(unlink.name(), unlink.inode());
        }
    }
}
