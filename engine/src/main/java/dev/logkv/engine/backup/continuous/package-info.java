/**
 * The continuous backup. {@code BackupFollower} copies the log and makes the scheduled backups, in
 * the order that {@code Step} decides. {@code BackgroundBackup} runs it on a thread of its own, and
 * retries after failures.
 */
@NullMarked
package dev.logkv.engine.backup.continuous;

import org.jspecify.annotations.NullMarked;
