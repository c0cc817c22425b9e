package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.DuplicateKey;
import dev.logkv.Entry;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds some of a bucket's indexes from its records, in short transactions ({@link Steps}), while
 * writes continue. Not thread-safe.
 *
 * <p>After a violation of a unique index, the build continues in order to find all duplicates, but
 * saves no more progress. The next build therefore resumes before the first duplicate.
 */
final class IndexBuild implements Steps.Work {

    private final StoredBucket bucket;
    private final List<ActiveIndex> indexes;
    private final Steps steps;

    // Estimates for progress reports: the number of records that were indexed before this build
    // resumed, and the number of all records.
    private final long before;
    private final long total;

    /** Whether a record could not be decoded, and was left out. */
    private boolean hasOmitted;

    // The duplicates that the committed steps have found, and those of the current attempt.
    private final Duplicates duplicates = new Duplicates();
    private Duplicates inAttempt = new Duplicates();

    /**
     * Prepares a build, which resumes at the lowest record key that any of the indexes has saved as
     * its progress.
     */
    IndexBuild(StoredBucket bucket, List<ActiveIndex> indexes) {
        this.bucket = bucket;
        this.indexes = indexes;
        Map<String, IndexRow> rows = bucket.rows();
        byte[] start =
                indexes.stream()
                        .map(active -> rows.getOrDefault(active.name(), active.row()).next())
                        .map(next -> next == null ? new byte[0] : next)
                        .min(Arrays::compareUnsigned)
                        .orElseThrow();
        this.steps = new Steps(bucket, start);
        this.before = bucket.records().estimateCount(Range.to(start));
        this.total = before + bucket.records().estimateCount(Range.from(start));
    }

    boolean isDone() {
        return steps.isDone();
    }

    /**
     * Runs the next step.
     *
     * @throws DuplicateKey after the last step, if the records violate a unique index
     */
    void step() {
        steps.step(this);
        duplicates.addAll(inAttempt);
        if (isDone() && !duplicates.isEmpty()) {
            throw duplicates.failure();
        }
    }

    void report(ProgressListener progress) {
        long done = before + steps.visited();
        progress.progress(done, isDone() ? done : Math.max(total, done + 1));
    }

    @Override
    public void begin() {
        inAttempt = new Duplicates();
    }

    @Override
    public long visit(Transaction transaction, Entry record) {
        var value = new RecordValue(record.key(), record.value());
        String problem = value.problem(indexes);
        if (problem == null) {
            return new IndexedWriter(bucket, indexes, transaction)
                    .index(value, record.expiry(), inAttempt);
        }
        if (!hasOmitted) {
            hasOmitted = true;
            bucket.host().warn(problem);
        }
        return 0;
    }

    @Override
    public void save(Transaction transaction, byte @Nullable [] next) {
        for (ActiveIndex active : indexes) {
            byte[] rowKey = bucket.rowKey(active.name());
            // Update the stored metadata row, not the cached copy: a concurrent untyped write may
            // have marked the index as untrusted.
            byte[] stored = requireNonNull(transaction.get(bucket.types(), rowKey));
            IndexRow row = Rows.INDEXES.decode(stored);
            if (duplicates.isEmpty() && inAttempt.isEmpty()) {
                row = row.withNext(next);
            }
            if (hasOmitted) {
                row = active.declared().fingerprinted(row, false);
            }
            bucket.putRow(transaction, active.name(), row);
        }
    }
}
