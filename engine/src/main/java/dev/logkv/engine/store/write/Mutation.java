package dev.logkv.engine.store.write;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.store.read.ReadPath;
import java.util.Set;

/**
 * A write request that becomes one atomic log record: a single operation, a batch, a
 * read-modify-write or a transaction commit.
 */
@SuppressWarnings({
    "ArrayRecordComponent",
    "MutablePublicArray"
}) // the arrays are only passed to the log, and never compared
public sealed interface Mutation permits Mutation.Single, Mutation.Several, Update, Take, Commit {

    /** The empty value of an operation that has none, such as a delete. */
    byte[] NO_VALUE = {};

    /**
     * Checks the preconditions against the newest state, for example that the buckets still exist
     * or that a key has the expected value. Runs under the write lock, right before the record is
     * started. If it throws, nothing is written and the writer gets the exception.
     *
     * @param sequence the sequence number at which to read: {@link ReadPath#LATEST}, or a sequence
     *     number of the pending group of synced writes
     */
    void check(long sequence);

    /**
     * Returns whether {@link #check} must see the effects of the earlier writes in the same group
     * commit. Those writes are then written and indexed first, without becoming visible.
     */
    default boolean dependsOn(StagedGroup staged) {
        return false;
    }

    /** Starts this mutation's record in the log's encoder. */
    void start(Log log);

    /** Returns the number of operations, each of which takes one sequence number. */
    int operations();

    /** Adds the keys that this mutation changes. */
    void addKeys(WrittenKeys written);

    /**
     * Returns the operation kind that decides which reserved space this mutation may use on a full
     * disk. The result is the first of these kinds that the mutation contains: put, range deletion,
     * delete. The puts of a batch that {@linkplain dev.logkv.Batch#useDeletionReserve uses the
     * deletion reserve} do not count.
     */
    byte spaceKind();

    /**
     * Returns whether the writer waits out throttling delays itself, instead of pausing inside the
     * write; see {@link dev.logkv.engine.serving.ServingBatch#deferThrottling}.
     */
    default boolean defersThrottling() {
        return false;
    }

    /** A condition that must hold when a mutation is written, see {@link Mutation#check}. */
    @FunctionalInterface
    interface Precondition {

        /** Throws the exception for the writer if the condition does not hold. */
        void check();
    }

    /** One put or delete. The arrays belong to the caller, which blocks until the write is done. */
    record Single(
            byte kind,
            int bucket,
            byte[] key,
            byte[] value,
            long expiryMillis,
            byte spaceKind,
            Precondition precondition)
            implements Mutation {

        /**
         * Creates an unconditional write. If its bucket is dropped concurrently, the write counts
         * as having happened before the drop.
         */
        public Single(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
            this(kind, bucket, key, value, expiryMillis, kind, () -> {});
        }

        @Override
        public void check(long sequence) {
            precondition.check();
        }

        @Override
        public void start(Log log) {
            log.startOperation(kind, bucket, key, value, expiryMillis);
        }

        @Override
        public int operations() {
            return 1;
        }

        @Override
        public void addKeys(WrittenKeys written) {
            BucketKey first = new BucketKey(bucket, key);
            if (kind == OperationKind.DELETE_RANGE) {
                written.addDeleted(first, BucketKey.endOfDeletion(bucket, value));
            } else {
                written.add(first);
            }
        }
    }

    /**
     * An atomic batch. It applies to all of its buckets or to none, so none of them may have been
     * dropped.
     *
     * @param buckets the ids of the buckets that it writes to
     * @param precondition checked when the batch is appended
     */
    record Several(
            byte[] encoded,
            int length,
            int operations,
            byte spaceKind,
            boolean defersThrottling,
            Set<Integer> buckets,
            Precondition precondition)
            implements Mutation {

        @Override
        public void check(long sequence) {
            precondition.check();
        }

        @Override
        public void start(Log log) {
            log.startBatch(encoded, length);
        }

        @Override
        public void addKeys(WrittenKeys written) {
            for (int bucket : buckets) {
                written.addPossible(BucketKey.startOf(bucket), BucketKey.endOf(bucket));
            }
        }
    }
}
