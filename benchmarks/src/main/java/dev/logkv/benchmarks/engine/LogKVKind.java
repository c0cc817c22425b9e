package dev.logkv.benchmarks.engine;

import dev.logkv.Compression;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The benchmark engine for LogKV, with default options except for its {@link #settings}. */
sealed class LogKVKind extends EngineKind permits LogKVBuild {

    private final Duration watch;

    /** Null for the default of the build that runs. */
    private final @Nullable Compression compression;

    LogKVKind(Duration watch) {
        this("logkv", "LogKV", watch, null);
    }

    LogKVKind(String name, String title, Duration watch, @Nullable Compression compression) {
        super(name, title, EnumSet.allOf(Capability.class));
        this.watch = watch;
        this.compression = compression;
    }

    @Override
    public Set<Capability> variantFor() {
        return compression == null ? Set.of() : Set.of(Capability.COMPACT);
    }

    @Override
    public boolean survivesKill() {
        return true;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                new Setting(
                        "memoryBudget = its default, or the workload's budget if that is less",
                        "includes its cache, which is therefore never larger than RocksDB's"),
                new Setting("durability = SYNC for synced puts", "required by the workload"));
    }

    @Override
    public List<String> jvmFlags() {
        return compression == Compression.ZSTD
                ? List.of("--enable-native-access=ALL-UNNAMED")
                : List.of();
    }

    @Override
    public List<String> jars() {
        return compression == Compression.ZSTD
                ? List.of("logkv.jar", "zstd-jni-")
                : List.of("logkv.jar");
    }

    @Override
    public int spaceFactor() {
        return 4;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        Options.Builder options =
                Options.builder()
                        .memoryBudget(
                                Math.min(Options.defaults().memoryBudget(), scale.memoryBytes()))
                        .durability(scale.synced() ? Durability.SYNC : Durability.BUFFERED);
        if (compression != null) {
            options.compression(compression);
        }
        return new LogKVEngine(LogKV.open(directory, options.build()), watch);
    }
}
