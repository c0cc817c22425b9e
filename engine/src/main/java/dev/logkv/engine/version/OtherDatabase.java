package dev.logkv.engine.version;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes another database engine's directory, or a backup repository, by its file names. */
public final class OtherDatabase {

    private static final Pattern ROCKSDB_FILE =
            Pattern.compile("(MANIFEST|OPTIONS)-[0-9]{6,}|[0-9]{6,}\\.(sst|ldb)");

    private static final Pattern BACKUP_FILE =
            Pattern.compile("head-[0-9]{12}|[0-9]{12}(-0-[0-9a-f]{32}-.+)?\\.backup");

    private OtherDatabase() {}

    /**
     * Returns a message that says what the directory is and how to get its data. Returns empty if
     * no file is recognized, or if the directory also contains a LogKV store, which earlier
     * releases allowed.
     *
     * @param names the names of all files in the directory
     */
    public static Optional<String> describe(List<String> names) {
        if (names.stream().anyMatch(NumberedFile::isOfStore)) {
            return Optional.empty();
        }
        return names.stream().sorted().flatMap(name -> describe(name).stream()).findFirst();
    }

    private static Optional<String> describe(String name) {
        if (isOfBackup(name)) {
            return Optional.of(
                    "it is a backup repository. 'logkv restore' makes a store from it in another directory, and 'logkv backups --verify' checks it");
        }
        if (ROCKSDB_FILE.matcher(name).matches()) {
            return Optional.of(message("a RocksDB or LevelDB", name));
        }
        return name.equals("data.mdb") ? Optional.of(message("an LMDB", name)) : Optional.empty();
    }

    /** Returns whether only a backup repository has a file with this name. */
    public static boolean isOfBackup(String name) {
        return BACKUP_FILE.matcher(name).matches();
    }

    private static String message(String engine, String file) {
        return "it contains %s database (%s), which LogKV cannot read. Use another directory; 'logkv import' copies the data, see docs/guides/from-rocksdb.md"
                .formatted(engine, file);
    }
}
