/**
 * LZ4 compression for LogKV's table blocks. The engine loads it as a service; applications need not
 * call this module.
 */
@SuppressWarnings("module") // the name LZ4 ends with a digit
module dev.logkv.lz4 {
    requires dev.logkv;
    requires static org.jspecify;

    provides dev.logkv.BlockCompressor with
            dev.logkv.lz4.Lz4BlockCompressor;
}
