/**
 * Access to a backup repository, which is a directory or an object store. {@code RepositoryPaths}
 * opens a {@code Repository}, whose {@code ObjectStore} has the chunks, and whose {@code
 * BackupCatalog} has the backups. Only the writer that holds the newest head may change it, and
 * {@code Takeover} and {@code Ownership} decide who becomes that writer. In a directory, the writer
 * also needs the lock.
 */
@NullMarked
package dev.logkv.engine.backup.repository;

import org.jspecify.annotations.NullMarked;
