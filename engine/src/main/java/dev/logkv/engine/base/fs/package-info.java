/**
 * The engine's file system abstraction, comparable to RocksDB's {@code Env}. All file I/O (open,
 * write, mmap, fsync, rename, delete, directory sync and locking) goes through {@code FileSystem},
 * {@code Directory} and {@code StoreFile}; no other engine package accesses files directly. Tests
 * can therefore substitute a simulated disk and produce every possible crash image. {@code
 * DiskFileSystem} is the real implementation, and {@code MemoryFileSystem} backs in-memory stores.
 *
 * <p>Most methods are for <em>engine threads only</em>. Interrupting a thread during a {@code
 * FileChannel} call closes the channel for all threads, so application threads must not make such
 * calls.
 */
@NullMarked
package dev.logkv.engine.base.fs;

import org.jspecify.annotations.NullMarked;
