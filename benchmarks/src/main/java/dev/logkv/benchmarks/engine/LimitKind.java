package dev.logkv.benchmarks.engine;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;

/**
 * The benchmark engine for the hardware baseline: an array in a memory-mapped file ({@link
 * LimitEngine}).
 */
final class LimitKind extends EngineKind {

    LimitKind() {
        super("limit", "limit", EnumSet.of(Capability.ORDER, Capability.REVERSE, Capability.SYNC));
    }

    @Override
    public boolean survivesKill() {
        return false;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                new Setting(
                        "an array in a memory-mapped file",
                        "the slot is computed from the entry number"));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of();
    }

    @Override
    public List<String> jars() {
        return List.of("none");
    }

    @Override
    public int spaceFactor() {
        return 2;
    }

    @Override
    public boolean isLimit() {
        return true;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new LimitEngine(directory.resolve("slots"), scale);
    }
}
