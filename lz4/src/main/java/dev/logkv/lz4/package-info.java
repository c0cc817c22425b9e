/** LZ4 compression for LogKV's table blocks. Applications need not call this package. */
@NullMarked
package dev.logkv.lz4;

import org.jspecify.annotations.NullMarked;
