package dev.logkv.engine.backup;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * Records which backups a repository has. Each change is atomic for a backup, and durable when it
 * returns. Engine threads only; not thread-safe.
 */
interface BackupCatalog {

    /**
     * Returns the current backups. For a writer, this also settles a change that has failed.
     *
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one
     */
    RepositoryListing read() throws IOException;

    /** Makes the caller the only writer. It must {@link #read} afterwards. */
    void claim(Head.Claim claim) throws IOException;

    /** Adds a backup, or replaces the log, time and feeds of the one with its number. */
    void put(StoredBackup backup) throws IOException;

    void remove(List<Long> numbers) throws IOException;

    /**
     * Returns the generation of new chunks. A writer may refer only to these, and to the chunks of
     * the current backups.
     */
    long generation();

    /**
     * Ensures that no other writer will ever refer to the existing chunks that are unreferenced
     * now.
     */
    void endGeneration() throws IOException;

    /** Returns the chunks that the catalog itself needs. */
    Set<String> objects();

    /** Records that the writer has finished. */
    void release() throws IOException;
}
