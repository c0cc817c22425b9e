/**
 * The public API of LogKV, an embedded, ordered key-value store.
 *
 * <p>LogKV is an LSM tree whose write-ahead log (WAL), called "the log" here, is also its value
 * log. Snapshots, cursors and serializable transactions use multi-version concurrency control
 * (MVCC), so reads never wait for writes. By default, a write survives a process crash, and the log
 * is fsynced in the background every second. With {@link dev.logkv.Durability#SYNC}, a write
 * returns only after the fsync.
 *
 * <pre>{@code
 * try (LogKV db = LogKV.open(Path.of("data"))) {
 *     Bucket users = db.bucket("users");
 *     users.put(key, value);
 *     byte[] stored = users.get(key);
 * }
 * }</pre>
 *
 * <p>Most programs need only these types:
 *
 * <ul>
 *   <li>{@link dev.logkv.LogKV} opens a store, and {@link dev.logkv.Options} configures it.
 *   <li>{@link dev.logkv.TypedBucket} stores records, which a {@link dev.logkv.Codec} and a {@link
 *       dev.logkv.KeyCodec} convert to bytes. A {@link dev.logkv.Query} finds them by their keys or
 *       by a secondary {@link dev.logkv.Index}.
 *   <li>{@link dev.logkv.Bucket}, like a column family in RocksDB, stores plain bytes.
 *   <li>{@link dev.logkv.Transaction} reads and writes across buckets atomically.
 * </ul>
 *
 * <p>For particular tasks, there are {@link dev.logkv.Batch} and {@link dev.logkv.Snapshot}, {@link
 * dev.logkv.Migration} to convert records, {@link dev.logkv.ChangeFeed} to stream writes, {@link
 * dev.logkv.Backup}, and {@link dev.logkv.Stats} and {@link dev.logkv.Event} for monitoring.
 *
 * <p>In this documentation, a <em>segment</em> is one log file, a <em>memtable</em> is the
 * in-memory index of one segment, and a <em>table</em> is an SSTable. Parameters and results are
 * never null unless they are annotated {@code @Nullable}. Storage failures are reported as
 * unchecked {@link dev.logkv.LogKVException}s.
 */
@NullMarked
package dev.logkv;

import org.jspecify.annotations.NullMarked;
