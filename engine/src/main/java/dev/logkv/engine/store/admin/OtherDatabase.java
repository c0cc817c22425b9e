package dev.logkv.engine.store.admin;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.engine.tree.version.NumberedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes a directory whose data a new store would hide: another engine's, a backup repository,
 * or the restored shards of a cluster.
 */
public final class OtherDatabase {

    private static final Pattern ROCKSDB_FILE =
            Pattern.compile("(MANIFEST|OPTIONS)-[0-9]{6,}|[0-9]{6,}\\.(sst|ldb)");

    private static final Pattern BACKUP_FILE =
            Pattern.compile("head-[0-9]{12}|[0-9]{12}(-0-[0-9a-f]{32}-.+)?\\.backup");

    private static final String REPOSITORY =
            "it is a backup repository. 'logkv restore' restores it into another directory, and 'logkv backups --verify' checks it";

    private OtherDatabase() {}

    /**
     * Returns a message that says what the directory is and how to get its data. Returns empty if
     * no file is recognized, or if the directory also contains a LogKV store, which earlier
     * releases allowed.
     *
     * @param names the names of all files in the directory
     */
    public static Optional<String> describe(
            FileSystem fileSystem, Path directory, List<String> names) throws IOException {
        if (names.stream().anyMatch(name -> ManifestFiles.number(name).isPresent())) {
            return Optional.empty();
        }
        return describeShards(fileSystem, directory).or(() -> describeFiles(names));
    }

    private static Optional<String> describeShards(FileSystem fileSystem, Path directory)
            throws IOException {
        if (fileSystem.isDirectory(directory.resolve("shards.tmp-restore"))) {
            return Optional.of("the restore into it was interrupted, and must be run again");
        }
        Path shards = directory.resolve("shards");
        for (String shard : fileSystem.subdirectories(shards)) {
            if (fileSystem.isDirectory(shards.resolve(shard).resolve("store"))) {
                return Optional.of(
                        "it has the restored shards of a cluster. Create the cluster with 'logkv serve %s --cluster-init'"
                                .formatted(directory));
            }
            if (!shard.matches("[0-9]+")) {
                continue; // LogKV did not create this directory, and it may not be readable.
            }
            try (Directory files = fileSystem.openDirectoryForReading(shards.resolve(shard))) {
                if (files.list().stream().anyMatch(BACKUP_FILE.asMatchPredicate())) {
                    return Optional.of(REPOSITORY);
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> describeFiles(List<String> names) {
        if (names.stream().anyMatch(NumberedFile::isOfStore)) {
            return Optional.empty();
        }
        return names.stream().sorted().flatMap(name -> describeFile(name).stream()).findFirst();
    }

    private static Optional<String> describeFile(String name) {
        if (BACKUP_FILE.matcher(name).matches()) {
            return Optional.of(REPOSITORY);
        }
        if (ROCKSDB_FILE.matcher(name).matches()) {
            return Optional.of(message("a RocksDB or LevelDB", name));
        }
        return name.equals("data.mdb") ? Optional.of(message("an LMDB", name)) : Optional.empty();
    }

    private static String message(String engine, String file) {
        return "it contains %s database (%s), which LogKV cannot read. Use another directory; 'logkv import' copies the data, see docs/guides/from-rocksdb.md"
                .formatted(engine, file);
    }
}
