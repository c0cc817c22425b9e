/**
 * The continuous backup. {@code BackupFollower} copies the log and makes the base backups, in the
 * order that {@code Step} decides. {@code BackgroundBackup} runs it on a thread of its own, and
 * retries after failures.
 *
 * <p>A <i>cycle</i> is the work between two pauses of that thread, and consists of {@code Step}s.
 * It makes <i>log copies</i>, each of one or more committed <i>increments</i>, and when one is due,
 * a <i>base</i> backup and a prune. The requests of an increment, a base or a prune are one {@code
 * Job}, which is a queue of {@code Job.Task}s.
 */
@NullMarked
package dev.logkv.engine.backup.continuous;

import org.jspecify.annotations.NullMarked;
