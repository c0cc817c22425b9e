package dev.logkv.engine.tree.version;

/**
 * A version's metadata for one value segment, like RocksDB's {@code BlobFileMetaData}.
 *
 * @param id see {@link dev.logkv.engine.base.entry.SegmentId}
 * @param fileBytes length of its file
 * @param liveCount the number of its operations that tables point to
 * @param liveBytes the total size of those operations
 */
public record SegmentMeta(long id, long fileBytes, long liveCount, long liveBytes) {}
