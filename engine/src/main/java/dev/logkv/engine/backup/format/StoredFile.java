package dev.logkv.engine.backup.format;

import java.util.List;

/**
 * A backup's reference to a file of the store, or to a prefix of a log segment.
 *
 * @param name see {@link RepositoryFiles}. Of two log segments with one name, one is a prefix of
 *     the other
 * @param bytes the length of the prefix; the whole file unless it is a log segment
 * @param checksum the CRC32C of the prefix
 * @param chunks the content, in order; the last may extend beyond the prefix. Empty for a file from
 *     format version 1 or 2, which is one object under its own name
 */
public record StoredFile(String name, long bytes, int checksum, List<Chunk> chunks) {

    public StoredFile {
        chunks = new ChunkList(chunks);
    }

    public StoredFile(String name, long bytes, int checksum) {
        this(name, bytes, checksum, List.of());
    }

    /** Returns the names of the objects that have the content. */
    public List<String> objects() {
        return chunks.isEmpty()
                ? List.of(name)
                : chunks.stream().map(chunk -> chunk.name(name)).toList();
    }
}
