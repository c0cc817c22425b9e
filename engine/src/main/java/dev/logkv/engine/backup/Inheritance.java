package dev.logkv.engine.backup;

import dev.logkv.BackupStorage;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files of a shard's newest backup, for the first backup of a shard that a split has made from
 * it. The two stores start with the same files, so the object store can copy their chunks. A copy
 * keeps its name, which encryption authenticates. Thread-safe.
 *
 * @param generation greater than that of any of the chunks, so that no later chunk has such a name
 */
record Inheritance(
        BackupStorage root,
        int parent,
        int child,
        List<StoredFile> files,
        Set<String> chunks,
        long generation) {

    /** Returns null if there is nothing to copy. Engine threads only. */
    static @Nullable Inheritance of(ShardRole shard) throws IOException {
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
            return new Inheritance(
                    root,
                    parent.getAsInt(),
                    shard.replica().identity().shard(),
                    files,
                    files.stream()
                            .flatMap(file -> file.objects().stream())
                            .collect(Collectors.toSet()),
                    source.generation() + 1);
        }
    }

    /** Returns false if the chunk must be uploaded instead. */
    boolean copy(String chunk) throws IOException {
        return chunks.contains(chunk) && root.copy(path(parent, chunk), path(child, chunk));
    }

    private static String path(int shard, String chunk) {
        return RepositorySite.SHARDS + "/" + shard + "/" + chunk;
    }
}
