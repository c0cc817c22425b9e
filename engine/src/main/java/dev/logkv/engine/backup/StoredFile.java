package dev.logkv.engine.backup;

/**
 * A backup's reference to a file in the repository. A log segment may keep growing there, so the
 * reference covers a prefix of the file.
 *
 * @param name the name in the repository; see {@link RepositoryFiles}
 * @param bytes the length of the prefix; the whole file unless it is a log segment
 * @param checksum the CRC32C of the prefix
 */
record StoredFile(String name, long bytes, int checksum) {}
