/**
 * Zstandard compression for LogKV's table blocks. The engine loads it as a service; applications
 * need not call this module.
 */
module dev.logkv.zstd {
    requires com.github.luben.zstd_jni;
    requires dev.logkv;
    requires static org.jspecify;

    provides dev.logkv.engine.base.compression.BlockCompressor with
            dev.logkv.zstd.ZstdBlockCompressor;
}
