package dev.logkv.engine.store.read;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.memtable.Memtable;
import java.util.ArrayDeque;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * Counts the steps that scans waste on dead keys and old versions, so that the compaction task can
 * weigh them against the cost of removing those. A scan reports only every so many steps, with the
 * key at which it is. Thread-safe.
 */
public final class DeadSteps {
    /** The steps after which the listener is called again. They take some milliseconds. */
    private static final long NOTICE_STEPS = 1 << 17;

    private static final int KEYS = 32;

    /**
     * The wasted steps.
     *
     * @param inLog those on keys whose newest version is in the active memtable
     * @param inTables those on other keys
     * @param span the range of the latest samples of those other keys, or null if there are none
     */
    public record Waste(long inLog, long inTables, @Nullable KeySpan span) {
        public static final Waste NONE = new Waste(0, 0, null);
    }

    // Guarded by this.
    private final ArrayDeque<BucketKey> keys = new ArrayDeque<>();
    private long logStart;
    private long inLog;
    private long inTables;
    private long unnoticed;

    private volatile Runnable listener = () -> {};

    /** Sets an action that scans run whenever they have wasted many more steps. */
    public void onMany(Runnable action) {
        listener = action;
    }

    /**
     * Returns the waste that a flush of this view's active memtable, or a rewrite of tables, would
     * end.
     */
    public synchronized Waste waste(View view) {
        return new Waste(
                view.active().firstSequence() == logStart ? inLog : 0,
                inTables,
                keys.isEmpty()
                        ? null
                        : KeySpan.closed(Collections.min(keys), Collections.max(keys)));
    }

    /** Forgets the steps in tables, because those are being rewritten. */
    public synchronized void clearTables() {
        inTables = 0;
        keys.clear();
    }

    void add(LiveEntries.Reader reader, Operation at, int steps) {
        View view = reader.view();
        BucketKey key = BucketKey.of(at);
        Memtable active = view.active();
        long hash = KeyHash.of(reader.hashSeed(), key.bucket(), key.key());
        boolean isInLog =
                active.findSequence(
                                hash, key.bucket(), key.key(), reader.visible(), view.verifier(0))
                        >= 0;
        if (count(isInLog ? active.firstSequence() : -1, key, steps)) {
            listener.run();
        }
    }

    /** Counts steps in the memtable that begins at a sequence number, or with -1 in tables. */
    private synchronized boolean count(long memtableStart, BucketKey key, int steps) {
        if (memtableStart < 0) {
            inTables += steps;
            if (keys.size() == KEYS) {
                keys.removeFirst();
            }
            keys.add(key);
        } else if (memtableStart >= logStart) {
            inLog = (memtableStart == logStart ? inLog : 0) + steps;
            logStart = memtableStart;
        }
        unnoticed += steps;
        boolean isDue = unnoticed >= NOTICE_STEPS;
        unnoticed %= NOTICE_STEPS;
        return isDue;
    }
}
