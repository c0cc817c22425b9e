package dev.logkv.benchmarks.engine;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/** The registry of engines on the class path, in report order with LogKV first. */
public final class Engines {

    private Engines() {}

    /** Returns all engines. */
    public static List<EngineKind> all() {
        var kinds = new ArrayList<EngineKind>();
        kinds.add(logkv(LogKVEngine.WATCH));
        kinds.add(
                new LogKVKind(
                        "logkv-zstd", "LogKV Zstandard", LogKVEngine.WATCH, Compression.ZSTD));
        ServiceLoader.load(EngineKind.class).forEach(kinds::add);
        return List.copyOf(kinds);
    }

    /**
     * Returns the engine with the given name; {@code logkv@DIRECTORY} is another build of LogKV.
     */
    public static EngineKind named(String name) {
        if (name.startsWith(LogKVBuild.PREFIX)) {
            return LogKVBuild.named(name);
        }
        for (EngineKind kind : all()) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        throw new IllegalArgumentException(
                "unknown engine %s; must be one of %s"
                        .formatted(name, all().stream().map(EngineKind::name).toList()));
    }

    /**
     * Wraps an open LogKV store in a benchmark adapter, which closes the store when it is closed.
     */
    public static Engine of(LogKV db) {
        return of(db, LogKVEngine.WATCH);
    }

    /** Adapts an open store, which counts as settled after it has been idle for this long. */
    public static Engine of(LogKV db, Duration watch) {
        return new LogKVEngine(db, watch);
    }

    /** Returns LogKV, whose {@link Engine#settle} returns after it has been idle for this long. */
    public static EngineKind logkv(Duration watch) {
        return new LogKVKind(watch);
    }
}
