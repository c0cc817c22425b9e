/**
 * LZ4 compression for LogKV's table blocks. The engine loads it as a service; applications need not
 * call this module.
 */
@SuppressWarnings({
    "module",
    "requires-automatic"
}) // the name LZ4 ends with a digit; the library only has an automatic module name
module dev.logkv.lz4 {
    requires dev.logkv;
    requires org.lz4.java;
    requires static org.jspecify;

    provides dev.logkv.BlockCompressor with
            dev.logkv.lz4.Lz4BlockCompressor;
}
