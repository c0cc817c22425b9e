package dev.logkv.engine.store.write;

import dev.logkv.Entry;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.store.read.ReadPath;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An atomic read-modify-write of one key: a put or delete that is computed from the key's current
 * value under the write lock. Nothing is written if the rule returns its argument. An instance
 * serves one write, and a retry recomputes the result.
 */
public final class Update implements Mutation {

    /** Computes the new value. Runs under the write lock, so it must be fast. */
    @FunctionalInterface
    public interface Rule {

        /**
         * Returns the new value, null to delete the key, or the same array for no change.
         *
         * @param present the current value, or null if the key is absent
         */
        byte @Nullable [] apply(byte @Nullable [] present);
    }

    /** Decides when the new value expires. Runs under the write lock. */
    @FunctionalInterface
    public interface ExpiryRule {

        /**
         * Returns the expiry in epoch milliseconds, or {@link Operation#NEVER}.
         *
         * @param present the expiry of the present value; null if the key is absent or never
         *     expires
         */
        long apply(@Nullable Instant present);
    }

    private final ReadPath readPath;
    private final Precondition precondition;
    private final int bucket;
    private final byte[] key;
    private final Rule rule;
    private final @Nullable ExpiryRule expiryRule;

    // The results of the last check(): the old value, the new value and its expiry.
    private byte @Nullable [] present;
    private byte @Nullable [] next;
    private long expiryMillis = Operation.NEVER;

    /**
     * Creates the mutation.
     *
     * @param precondition checked before the current value is read
     * @param expiryRule null if the new value does not expire, which allows a cheaper read
     */
    public Update(
            ReadPath readPath,
            Precondition precondition,
            int bucket,
            byte[] key,
            Rule rule,
            @Nullable ExpiryRule expiryRule) {
        this.readPath = readPath;
        this.precondition = precondition;
        this.bucket = bucket;
        this.key = key.clone(); // the read and the log record must use the same key
        this.rule = rule;
        this.expiryRule = expiryRule;
    }

    /** Returns the previous value, or null if the key was absent. Valid after the write. */
    public byte @Nullable [] present() {
        return present;
    }

    /** Checks the precondition, reads the current value, and computes the new value. */
    @Override
    public void check(long sequence) {
        precondition.check();
        if (expiryRule == null) {
            present = readPath.get(bucket, key, sequence);
        } else {
            Entry entry = readPath.entry(bucket, key, sequence);
            present = entry == null ? null : entry.value();
            expiryMillis = expiryRule.apply(entry == null ? null : entry.expiry());
        }
        next = rule.apply(present);
    }

    @Override
    public void start(Log log) {
        byte[] value = next;
        if (value == null) {
            log.startOperation(OperationKind.DELETE, bucket, key, NO_VALUE, Operation.NEVER);
        } else {
            byte kind =
                    expiryMillis == Operation.NEVER
                            ? OperationKind.PUT
                            : OperationKind.PUT_EXPIRING;
            log.startOperation(kind, bucket, key, value, expiryMillis);
        }
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    @Override
    public int operations() {
        return next == present ? 0 : 1;
    }

    @Override
    public byte spaceKind() {
        return next == null ? OperationKind.DELETE : OperationKind.PUT;
    }

    @Override
    public void addKeys(WrittenKeys written) {
        written.add(new BucketKey(bucket, key));
    }

    @Override
    public boolean dependsOn(StagedGroup staged) {
        return staged.keys().mayChange(new BucketKey(bucket, key));
    }
}
