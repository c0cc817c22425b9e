/** Zstandard compression for LogKV's table blocks. Applications need not call this package. */
@NullMarked
package dev.logkv.zstd;

import org.jspecify.annotations.NullMarked;
