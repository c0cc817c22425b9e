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
 * <p>Where to start:
 *
 * <ul>
 *   <li>{@link dev.logkv.LogKV} opens a store, and {@link dev.logkv.Options} configures it.
 *   <li>{@link dev.logkv.Bucket}, like a column family in RocksDB, has gets, puts, deletes, atomic
 *       updates and scans.
 *   <li>{@link dev.logkv.Batch}, {@link dev.logkv.Transaction} and {@link dev.logkv.Snapshot}
 *       provide atomic writes and consistent reads across buckets.
 *   <li>{@link dev.logkv.Codec} and {@link dev.logkv.KeyCodec} convert typed values and keys to
 *       bytes.
 *   <li>{@link dev.logkv.TypedBucket} stores typed records, and a {@link dev.logkv.Query} finds
 *       them by their keys or by a secondary {@link dev.logkv.Index}. A {@link dev.logkv.Migration}
 *       converts them.
 *   <li>{@link dev.logkv.ChangeFeed} streams durable writes to a consumer.
 *   <li>{@link dev.logkv.Backup} provides incremental backups and point-in-time recovery.
 *   <li>{@link dev.logkv.Stats}, {@link dev.logkv.Latencies} and {@link dev.logkv.Event} support
 *       monitoring.
 * </ul>
 *
 * <p>In this documentation, a <em>segment</em> is one log file, a <em>memtable</em> is the
 * in-memory index of one segment, and a <em>table</em> is an SSTable. Parameters and results are
 * never null unless they are annotated {@code @Nullable}. Storage failures are reported as
 * unchecked {@link dev.logkv.LogKVException}s.
 */
@NullMarked
package dev.logkv;

import org.jspecify.annotations.NullMarked;
