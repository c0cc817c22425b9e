package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import dev.logkv.engine.base.fs.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Where a repository is. Engine threads only, except for {@link #text} and {@link #shard}. */
public sealed interface RepositorySite {
    /**
     * The subdirectory or name prefix under which the shards of a cluster have their repositories.
     * On disk: never change.
     */
    String SHARDS = "shards";

    /** Returns the path or URL, for messages. */
    default String text() {
        return switch (this) {
            case Local(Path path) -> path.toString();
            case Remote(BackupStorage storage) -> storage.location();
        };
    }

    default RepositorySite shard(int number) {
        return switch (this) {
            case Local(Path path) -> new Local(path.resolve(prefix(number)));
            case Remote(BackupStorage root) ->
                    new Remote(new ForwardingStorage(root, prefix(number)));
        };
    }

    /** Returns the start of the names of a shard's objects. */
    static String prefix(int shard) {
        return SHARDS + "/" + shard + "/";
    }

    /** Returns the names below {@link #SHARDS}. */
    default List<String> shardNames(FileSystem fileSystem) throws IOException {
        return switch (this) {
            case Local(Path path) -> fileSystem.subdirectories(path.resolve(SHARDS));
            case Remote(BackupStorage storage) ->
                    storage.list(SHARDS + "/").keySet().stream()
                            .map(name -> name.substring(SHARDS.length()).replace("/", ""))
                            .toList();
        };
    }

    /** A directory. */
    record Local(Path path) implements RepositorySite {}

    /** An object store. */
    record Remote(BackupStorage storage) implements RepositorySite {}
}
