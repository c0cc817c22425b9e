package dev.logkv.benchmarks.engine;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;

/**
 * The benchmark engine for LogKV with default options, except that {@link #open} turns the
 * background sync off.
 */
final class LogKVKind extends EngineKind {

    private final Duration watch;

    LogKVKind(Duration watch) {
        super("logkv", "LogKV", EnumSet.allOf(Capability.class));
        this.watch = watch;
    }

    @Override
    public boolean survivesKill() {
        return true;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                new Setting(
                        "syncInterval = 0",
                        "benchmark rule: no syncs unless the workload requires them"),
                new Setting("durability = SYNC for synced puts", "required by the workload"));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of();
    }

    @Override
    public List<String> jars() {
        return List.of("logkv.jar");
    }

    @Override
    public int spaceFactor() {
        return 4;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        Options options =
                Options.builder()
                        .syncInterval(Duration.ZERO)
                        .durability(scale.synced() ? Durability.SYNC : Durability.BUFFERED)
                        .build();
        return new LogKVEngine(LogKV.open(directory, options), directory, watch);
    }

    @Override
    public Engine openWithBackgroundSync(Path directory, Scale scale) {
        return new LogKVEngine(LogKV.open(directory), directory, watch);
    }

    @Override
    public void load(Path directory, BulkEntries entries) {
        try (LogKV db = LogKV.open(directory)) {
            db.load(
                    load -> {
                        while (entries.next()) {
                            load.put(entries.key(), entries.value());
                        }
                    });
        }
    }
}
