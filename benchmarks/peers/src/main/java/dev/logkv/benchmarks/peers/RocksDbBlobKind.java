package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The benchmark engine for RocksDB with BlobDB, which stores large values in separate files. */
public final class RocksDbBlobKind extends RocksDbKind {

    private static final int VALUE_BYTES_MIN = 1 << 10;

    public RocksDbBlobKind() {
        super("rocksdb-blob", "RocksDB BlobDB", /* transactional= */ false);
    }

    @Override
    public int valueBytesMin() {
        return VALUE_BYTES_MIN;
    }

    @Override
    public List<Setting> settings() {
        var settings = new ArrayList<>(super.settings());
        settings.add(
                new Setting(
                        "enableBlobFiles, minBlobSize = 1 KiB, enableBlobGarbageCollection",
                        "its BlobDB guide; matches LogKV's default value separation"));
        return settings;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new RocksDbEngine(
                directory,
                scale,
                (options, _) ->
                        options.setEnableBlobFiles(true)
                                .setMinBlobSize(VALUE_BYTES_MIN)
                                .setEnableBlobGarbageCollection(true));
    }
}
