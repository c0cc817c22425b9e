package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/**
 * The benchmark engine for RocksDB with its options for scans over many tombstones, which are off
 * by default.
 */
public final class RocksDbTombstonesKind extends RocksDbKind {

    /**
     * Each name is a line of RocksDB's OPTIONS file. Entries under a converted range do not count
     * toward the flush trigger, and a deleted key is two entries. So the trigger must be less than
     * twice the conversion threshold, or a queue never reaches it.
     */
    private static final List<Setting> OPTIONS =
            List.of(
                    new Setting(
                            "min_tombstones_for_range_conversion=256",
                            "a scan replaces this many adjacent tombstones by a range tombstone"),
                    new Setting(
                            "memtable_op_scan_flush_trigger=400",
                            "flushes the memtable when one seek or step skips this many entries"),
                    new Setting(
                            "memtable_avg_op_scan_flush_trigger=200",
                            "the same for the average over the operations of an iterator"));

    public RocksDbTombstonesKind() {
        super("rocksdb-tombstones", "RocksDB, tombstone options", /* transactional= */ false);
    }

    @Override
    public Set<Capability> variantFor() {
        return Set.of(Capability.RANGES);
    }

    @Override
    public List<Setting> settings() {
        var settings = new ArrayList<>(super.settings());
        settings.addAll(OPTIONS);
        return settings;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        Engine engine =
                new RocksDbEngine(
                        directory,
                        scale,
                        RocksDbEngine.COMMON,
                        RocksDB::open,
                        RocksDbTombstonesKind::options);
        checkOptionsFile(directory);
        return engine;
    }

    /** The Java API has no setters for the flush triggers, but it passes properties through. */
    private static Options options() {
        var properties = new Properties();
        for (Setting option : OPTIONS) {
            String[] nameAndValue = option.name().split("=");
            properties.setProperty(nameAndValue[0], nameAndValue[1]);
        }
        try (var database = new DBOptions();
                var family = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties)) {
            if (family == null) {
                throw new IllegalStateException("RocksDB rejects " + properties);
            }
            return new Options(database, family);
        }
    }

    /** Fails unless RocksDB has recorded every option as being in effect. */
    private static void checkOptionsFile(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            Path newest =
                    files.filter(file -> file.getFileName().toString().matches("OPTIONS-\\d+"))
                            .max(Comparator.naturalOrder())
                            .orElseThrow();
            List<String> lines = Files.readAllLines(newest).stream().map(String::strip).toList();
            for (Setting option : OPTIONS) {
                if (!lines.contains(option.name())) {
                    throw new IllegalStateException(newest + " lacks " + option.name());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
