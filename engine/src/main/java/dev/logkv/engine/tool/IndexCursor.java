package dev.logkv.engine.tool;

import static java.util.Objects.requireNonNull;

import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.engine.index.StoredIndex;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the records that index entries point to, and skips deleted ones. Not thread-safe.
 */
final class IndexCursor implements Cursor {

    private final StoredIndex index;
    private final BucketReader records;
    private final Cursor entries;
    private long remaining;
    private @Nullable Entry record;

    IndexCursor(StoredIndex index, BucketReader records, Range terms) {
        this.index = index;
        this.records = records;
        entries = index.scan(terms);
        remaining = terms.limit();
    }

    @Override
    public boolean next() {
        record = null;
        while (record == null && remaining > 0 && entries.next()) {
            record = records.entry(index.recordKey(entries));
        }
        remaining--;
        return record != null;
    }

    @Override
    public byte[] key() {
        return requireNonNull(record).key();
    }

    @Override
    public byte[] value() {
        return requireNonNull(record).value();
    }

    @Override
    public @Nullable Instant expiry() {
        return requireNonNull(record).expiry();
    }

    @Override
    public MemorySegment keySegment() {
        return MemorySegment.ofArray(key());
    }

    @Override
    public MemorySegment valueSegment() {
        return MemorySegment.ofArray(value());
    }

    @Override
    public void close() {
        entries.close();
    }
}
