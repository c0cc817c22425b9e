package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Entry;
import dev.logkv.Transaction;
import dev.logkv.engine.index.Layout.Live;
import dev.logkv.engine.index.Rows.IndexRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link Steps} that fill some of a bucket's indexes online. Not thread-safe. */
final class IndexBuild implements Steps.Work {

    private final BucketIndexes bucket;
    private final List<Live> indexes;

    /** Whether a record could not be decoded, and was left out. */
    private boolean hasOmitted;

    IndexBuild(BucketIndexes bucket, List<Live> indexes) {
        this.bucket = bucket;
        this.indexes = indexes;
    }

    @Override
    public long visit(Transaction transaction, Entry record) {
        var value = new Upkeep.Value(record.key(), record.value());
        String problem = value.problem(indexes);
        if (problem == null) {
            return new Upkeep(bucket, indexes, transaction).index(value, record.expiry());
        }
        if (!hasOmitted) {
            hasOmitted = true;
            bucket.host().warn(problem);
        }
        return 0;
    }

    @Override
    public void save(Transaction transaction, byte @Nullable [] next) {
        for (Live live : indexes) {
            byte[] rowKey = bucket.rowKey(live.name());
            // The stored row, because a racing write may have revoked its token.
            byte[] stored = requireNonNull(transaction.get(bucket.types(), rowKey));
            IndexRow row = Rows.INDEXES.decode(stored).withNext(next);
            if (hasOmitted) {
                row = live.declared().stamped(row, false);
            }
            transaction.put(bucket.types(), rowKey, Rows.INDEXES.encode(row));
        }
    }
}
