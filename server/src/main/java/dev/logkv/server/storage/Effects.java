package dev.logkv.server.storage;

import dev.logkv.Range;
import java.util.Collection;
import java.util.List;

/**
 * The changes of one round, to be applied atomically. They depend on neither a clock nor the
 * store's bucket ids.
 *
 * @param buckets the changed buckets; empty if the round only read
 * @param bytes an upper bound of the encoded size
 * @param grows whether a command that can add data contributed. If not, the changes may use the
 *     disk space that is reserved for deletions
 */
public record Effects(List<Changes> buckets, long bytes, boolean grows) {

    /** The changes to one bucket. The ranges are deleted first; each key has at most one write. */
    public record Changes(String bucket, List<Range> deletedRanges, Collection<Write> writes) {}
}
