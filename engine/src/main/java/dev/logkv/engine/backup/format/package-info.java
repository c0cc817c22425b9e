/**
 * The records of a backup repository and their encoding; see docs/format/backup.md. A {@code
 * StoredBackup} lists files in {@code Chunk}s, and the {@code Head} lists the backups. {@code
 * Series}, {@code Timeline} and {@code History} group them.
 */
@NullMarked
package dev.logkv.engine.backup.format;

import org.jspecify.annotations.NullMarked;
