package dev.logkv.engine.write;

import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.read.ReadPath;
import dev.logkv.engine.read.StoreCursor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Removes the first entry of a range, whichever that is when it is written, if it meets a
 * condition.
 *
 * <p>A queue leaves deletions at its beginning, and whoever looks for the next entry has to step
 * over them. When there are many, one of them is written as the deletion of all that lies before: a
 * scan does not read that any more.
 */
public final class Take implements Mutation {

    /** So many deleted keys are stepped over; that takes some microseconds. */
    private static final int PASSED_MAX = 64;

    private final ReadPath readPath;
    private final Precondition precondition;
    private final int bucket;
    private final Range range;
    private final Predicate<Entry> condition;

    // What came out last.
    private @Nullable Entry taken;
    private boolean clearsAll;

    /**
     * @param precondition what else must hold when this is written
     * @param range whose limit does not matter
     * @param condition tested under the write lock, so it must be short
     */
    public Take(
            ReadPath readPath,
            Precondition precondition,
            int bucket,
            Range range,
            Predicate<Entry> condition) {
        this.readPath = readPath;
        this.precondition = precondition;
        this.bucket = bucket;
        this.range = range.limit(1);
        this.condition = condition;
    }

    /** Returns the entry, or null if none was removed, once this is written. */
    public @Nullable Entry taken() {
        return taken;
    }

    /** {@inheritDoc} Then finds the entry. */
    @Override
    public void check() {
        precondition.check();
        try (StoreCursor cursor = readPath.glance(bucket, range)) {
            Entry first =
                    cursor.next() ? new Entry(cursor.key(), cursor.value(), cursor.expiry()) : null;
            taken = first != null && condition.test(first) ? first : null;
            clearsAll = cursor.passed() > PASSED_MAX && taken != null && isDeletable(taken.key());
        }
    }

    @Override
    public boolean dependsOn(StagedGroup staged) {
        KeyRange keys = keys();
        return staged.keys().mayChange(keys.first(), keys.end());
    }

    private KeyRange keys() {
        return KeyRange.of(bucket, range);
    }

    @Override
    public void start(Log log) {
        byte[] key = found().key();
        if (clearsAll) {
            Range passed = passed(key);
            byte[] from = passed.from();
            byte[] to = passed.to();
            log.startOperation(
                    OperationKind.DELETE_RANGE,
                    bucket,
                    from == null ? NO_VALUE : from,
                    to == null ? NO_VALUE : to,
                    Operation.NEVER);
        } else {
            log.startOperation(OperationKind.DELETE, bucket, key, NO_VALUE, Operation.NEVER);
        }
    }

    /** Returns the range that ends with a key, or begins with it if this one is reversed. */
    private Range passed(byte[] key) {
        return range.isReversed()
                ? Range.of(key, range.to())
                : Range.of(range.from(), Range.all().after(key).from());
    }

    /** Returns whether that range has bounds that are no longer than a key. */
    private boolean isDeletable(byte[] key) {
        Range passed = passed(key);
        return isKey(passed.from()) && isKey(passed.to());
    }

    private static boolean isKey(byte @Nullable [] bound) {
        return bound == null || bound.length <= LogKV.KEY_BYTES_MAX;
    }

    private Entry found() {
        Entry entry = taken;
        if (entry == null) {
            throw new IllegalStateException("there was no entry to take");
        }
        return entry;
    }

    @Override
    public int operations() {
        return taken == null ? 0 : 1;
    }

    @Override
    public byte spaceKind() {
        return OperationKind.DELETE;
    }

    @Override
    public void addKeys(WrittenKeys written) {
        KeyRange keys = keys();
        written.addPossible(keys.first(), keys.end());
    }
}
