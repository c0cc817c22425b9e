/**
 * The changes of a backup repository. {@code BackupWriter} adds a backup, {@code LogTail} extends
 * its log, and {@code Sweep} prunes the backups that a {@code RetentionRule} does not keep.
 */
@NullMarked
package dev.logkv.engine.backup.writer;

import org.jspecify.annotations.NullMarked;
