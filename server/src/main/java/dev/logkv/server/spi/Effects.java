package dev.logkv.server.spi;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Range;
import dev.logkv.engine.serving.ServingBatch;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * The changes of one round (a batch of commands), to be applied atomically. They depend on neither
 * a clock nor the store's bucket ids.
 *
 * @param buckets the changed buckets; empty if the round only read
 * @param bytes an upper bound of the encoded size
 * @param grows whether a command that can add data contributed. If not, the changes may use the
 *     disk space that is reserved for deletions
 * @param sawExpiry whether the round may have treated data as expired. If so, later rounds must not
 *     use an earlier time, at which that data would reappear
 * @param isUpkeep whether no client has asked for any of the changes, as for those of expiry
 */
public record Effects(
        List<Changes> buckets, long bytes, boolean grows, boolean sawExpiry, boolean isUpkeep) {
    /** Creates the changes of clients. */
    public Effects(List<Changes> buckets, long bytes, boolean grows, boolean sawExpiry) {
        this(buckets, bytes, grows, sawExpiry, false);
    }

    /** The changes to one bucket. The ranges are deleted first; each key has at most one write. */
    public record Changes(String bucket, List<Range> deletedRanges, Collection<Write> writes) {
        /** Adds the changes to a batch, for the store's bucket of that name. */
        public void addTo(Batch batch, Bucket target) {
            ((ServingBatch) batch).allowUncheckedPuts(); // the command has checked them

            for (Range range : deletedRanges) {
                batch.deleteRange(target, range);
            }
            for (Write write : writes) {
                byte[] value = write.value();
                if (value == null) {
                    batch.delete(target, write.key());
                } else if (write.deadline() == Write.NO_DEADLINE) {
                    batch.put(target, write.key(), value);
                } else {
                    batch.put(target, write.key(), value, Instant.ofEpochMilli(write.deadline()));
                }
            }
        }
    }
}
