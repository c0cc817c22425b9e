/**
 * Incremental backups and point-in-time recovery. {@link dev.logkv.engine.backup.BackupRepository}
 * is the entry point, and each subpackage has one job. Backups read only the store's files, so
 * another process may have the store open. File I/O runs on engine threads.
 */
@NullMarked
package dev.logkv.engine.backup;

import org.jspecify.annotations.NullMarked;
