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
    String text();

    RepositorySite shard(int number);

    /** Returns the names below {@link #SHARDS}. */
    List<String> shardNames(FileSystem fileSystem) throws IOException;

    /** A directory. */
    record Local(Path path) implements RepositorySite {
        @Override
        public String text() {
            return path.toString();
        }

        @Override
        public RepositorySite shard(int number) {
            return new Local(path.resolve(SHARDS).resolve(Integer.toString(number)));
        }

        @Override
        public List<String> shardNames(FileSystem fileSystem) throws IOException {
            return fileSystem.subdirectories(path.resolve(SHARDS));
        }
    }

    /** An object store. */
    record Remote(BackupStorage storage) implements RepositorySite {
        @Override
        public String text() {
            return storage.location();
        }

        @Override
        public RepositorySite shard(int number) {
            return new Remote(new NestedStorage(storage, SHARDS + "/" + number));
        }

        @Override
        public List<String> shardNames(FileSystem fileSystem) throws IOException {
            return new NestedStorage(storage, SHARDS)
                    .list("").keySet().stream().map(name -> name.replace("/", "")).toList();
        }
    }
}
