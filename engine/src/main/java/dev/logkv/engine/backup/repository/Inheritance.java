package dev.logkv.engine.backup.repository;

import static dev.logkv.engine.backup.repository.RepositorySite.prefix;
import static java.util.stream.Collectors.toSet;

import dev.logkv.BackupStorage;
import dev.logkv.engine.backup.format.StoredFile;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files that a child shard's first backup can take from its parent shard's newest backup after
 * a split. The two stores start with the same files, so the object store can copy their chunks. A
 * copy keeps its name, which encryption authenticates. Thread-safe.
 *
 * @param generation the child's first {@linkplain BackupCatalog#generation generation}. It exceeds
 *     that of all inherited chunks, so that no new chunk gets one of their names
 */
public record Inheritance(
        BackupStorage root,
        int parent,
        int child,
        List<StoredFile> files,
        Set<String> chunks,
        long generation) {

    /**
     * Returns the files that a shard can copy from its parent's newest backup, or null if there is
     * nothing to copy. Engine threads only.
     */
    public static @Nullable Inheritance of(ShardRole shard) throws IOException {
        OptionalInt parent = shard.replica().parent();
        if (parent.isEmpty()
                || !(shard.root().site() instanceof RepositorySite.Remote(BackupStorage root))) {
            return null;
        }
        try (Repository source = shard.root().shard(parent.getAsInt()).openIfPresent(false)) {
            if (source == null || source.contents().backups().isEmpty()) {
                return null;
            }
            List<StoredFile> files = source.contents().backups().getLast().files();
            Set<String> chunks =
                    files.stream().flatMap(file -> file.objects().stream()).collect(toSet());
            int child = shard.replica().identity().shard();
            return new Inheritance(
                    root, parent.getAsInt(), child, files, chunks, source.generation() + 1);
        }
    }

    /**
     * Copies a chunk from the parent's repository to the child's. Returns false if the chunk must
     * be uploaded instead.
     */
    boolean copy(String chunk) throws IOException {
        return chunks.contains(chunk) && root.copy(prefix(parent) + chunk, prefix(child) + chunk);
    }
}
