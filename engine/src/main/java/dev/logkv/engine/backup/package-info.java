/**
 * Incremental backups and point-in-time recovery. A repository is a directory or an object store
 * with immutable chunks of tables and log segments, which its backups share, and a {@code
 * BackupCatalog}; see docs/format/backup.md. {@link dev.logkv.engine.backup.BackupRepository} is
 * the entry point: {@code BackupWriter} creates backups, {@code RestorePlan} and {@code
 * StoreRestore} restore them, and {@code Sweep} prunes them. Backups read only the store's files,
 * so another process may have the store open. File I/O runs on engine threads, and only the writer
 * that holds the newest {@code Head} may change a repository. In a directory, the writer also needs
 * the lock.
 */
@NullMarked
package dev.logkv.engine.backup;

import org.jspecify.annotations.NullMarked;
