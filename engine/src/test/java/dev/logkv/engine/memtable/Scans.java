package dev.logkv.engine.memtable;

import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.MergingCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SkippingCursor;

/** Reads a memtable as a scan of the store does. */
final class Scans {

    private Scans() {}

    /** Returns a cursor over the newest visible operation on each key of a range. */
    static EntryCursor of(Memtable memtable, KeyRange range, long sequenceMax) {
        SkippingCursor[] sources = {memtable.scan(range, sequenceMax)};
        EntryCursor all = MergingCursor.ofSkipping(sources, range.reversed());
        return new EntryCursor() {
            @Override
            public boolean next() {
                while (all.next()) {
                    if (all.sequence() <= sequenceMax) {
                        return true;
                    }
                }
                return false;
            }

            @Override
            public Operation operation() {
                return all.operation();
            }

            @Override
            public long sequence() {
                return all.sequence();
            }
        };
    }
}
