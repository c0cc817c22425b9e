package dev.logkv.engine.version;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes the directory of another database engine by the names of its files. */
public final class OtherDatabase {

    private static final Pattern ROCKSDB_FILE =
            Pattern.compile("(MANIFEST|OPTIONS)-[0-9]{6,}|[0-9]{6,}\\.(sst|ldb)");

    private OtherDatabase() {}

    /**
     * Returns a message that names the engine and explains how to migrate. Returns empty if no file
     * belongs to another engine, or if the directory also contains a LogKV store, which earlier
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
