/**
 * The background tasks that maintain the LSM tree, and the state that they share. {@code FlushTask}
 * and {@code CompactionTask} run the logic of {@code tree.compaction}, and {@code LoadInstaller}
 * adds the tables of bulk loads. {@code TableSet} owns the manifest and the open files, and
 * installs one version edit at a time under its monitor. {@code DiskBudget} divides the disk space
 * between the log, flushes and compactions, and {@code Containment} keeps compaction running when
 * files are corrupt. All file I/O happens on engine threads; one flush and one compaction step may
 * run concurrently.
 */
@NullMarked
package dev.logkv.engine.store.background;

import org.jspecify.annotations.NullMarked;
