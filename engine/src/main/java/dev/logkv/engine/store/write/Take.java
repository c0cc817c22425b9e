package dev.logkv.engine.store.write;

import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.StoreCursor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A mutation that atomically removes the first entry of a key range if it meets a condition. The
 * entry is chosen under the write lock.
 */
public final class Take implements Mutation {

    private final ReadPath readPath;
    private final Precondition precondition;
    private final int bucket;
    private final Range range;
    private final Predicate<Entry> condition;

    // The entry that the last check() chose to remove, or null.
    private @Nullable Entry taken;

    /**
     * Creates the mutation.
     *
     * @param precondition checked before the entry is looked up
     * @param range the range to search; its limit is ignored
     * @param condition tested under the write lock, so it must be fast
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

    /** Returns the removed entry, or null if there was none. Valid after the write. */
    public @Nullable Entry taken() {
        return taken;
    }

    /** Checks the precondition, and then finds the entry to remove. */
    @Override
    public void check(long sequence) {
        precondition.check();
        try (StoreCursor cursor = readPath.scanUntracked(bucket, range, sequence)) {
            Entry first =
                    cursor.next() ? new Entry(cursor.key(), cursor.value(), cursor.expiry()) : null;
            taken = first != null && condition.test(first) ? first : null;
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
        log.startOperation(OperationKind.DELETE, bucket, found().key(), NO_VALUE, Operation.NEVER);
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
