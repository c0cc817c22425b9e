package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;

/** Configures and opens MVStore, the storage engine of H2, as a benchmark engine. */
public final class MvStoreKind extends EngineKind {

    public MvStoreKind() {
        super(
                "mvstore",
                "MVStore",
                EnumSet.complementOf(
                        EnumSet.of(
                                Capability.MIXED_TRANSACTION,
                                Capability.RANGES,
                                Capability.SNAPSHOT,
                                Capability.COMPACT,
                                Capability.LOGKV_API)));
    }

    @Override
    public boolean survivesKill() {
        return false;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                new Setting(
                        "cacheSize = memory budget, at most half the heap",
                        "its documentation: the read cache, on the heap"),
                new Setting(
                        "autoCommitBufferSize = 16 MiB",
                        "its documentation: larger for heavy writes; the default commits too often"),
                new Setting("pageSplitSize default, no compression", "values do not compress"),
                new Setting(
                        "default background commit, without syncs",
                        "benchmark rule; uncommitted writes do not survive a kill"),
                new Setting(
                        "commit and sync after each put, for synced puts",
                        "needed for a durable put"));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of();
    }

    @Override
    public List<String> jars() {
        return List.of("h2-mvstore-");
    }

    @Override
    public int spaceFactor() {
        return 30;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new MvStoreEngine(directory, scale);
    }
}
