package dev.logkv.engine.tool;

import static java.util.Objects.requireNonNull;

import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.engine.typed.bucket.StoredIndex;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the records that index entries point to, and skips deleted ones. A seek takes an
 * index key, like the bounds of the range. Not thread-safe.
 */
final class IndexCursor implements Cursor {

    private final StoredIndex index;
    private final BucketReader records;
    private final Range terms;
    private Cursor entries;

    /** The records that the limit still allows, until {@link #narrow} has limited the entries. */
    private long remaining;

    /** How often {@link #next} has advanced the entries. */
    private long steps;

    private @Nullable Entry record;

    IndexCursor(StoredIndex index, BucketReader records, Range terms) {
        this.index = index;
        this.records = records;
        this.terms = terms;
        entries = index.scan(terms, Long.MAX_VALUE);
        remaining = terms.limit();
    }

    @Override
    public boolean next() {
        record = null;
        while (record == null && remaining > 0 && step()) {
            record = records.entry(index.recordKey(entries));
        }
        if (remaining != Long.MAX_VALUE && record != null) {
            remaining--;
        }
        return record != null;
    }

    private boolean step() {
        steps++;
        return entries.next();
    }

    @Override
    public boolean previous() {
        return move(Cursor::previous, Cursor::previous);
    }

    @Override
    public boolean seek(byte[] key) {
        return move(cursor -> cursor.seek(index.entryKey(key)), Cursor::next);
    }

    @Override
    public boolean seekForPrevious(byte[] key) {
        return move(cursor -> cursor.seekForPrevious(index.entryKey(key)), Cursor::previous);
    }

    @Override
    public boolean seekToFirst() {
        return move(Cursor::seekToFirst, Cursor::next);
    }

    @Override
    public boolean seekToLast() {
        return move(Cursor::seekToLast, Cursor::previous);
    }

    /** Moves the entries, and then steps over those of deleted records. */
    private boolean move(Predicate<Cursor> first, Predicate<Cursor> step) {
        if (remaining != Long.MAX_VALUE) {
            narrow();
        }
        record = null;
        for (var move = first; record == null && move.test(entries); move = step) {
            record = records.entry(index.recordKey(entries));
        }
        return record != null;
    }

    /** Turns the limit on records into a limit on index entries, and keeps the position. */
    private void narrow() {
        long position = record == null && steps > 0 ? steps + 1 : steps;
        while (next()) {
            // counts the steps to the last record
        }
        entries.close();
        entries = index.scan(terms, steps);
        remaining = Long.MAX_VALUE;
        for (long i = 0; i < position; i++) {
            entries.next();
        }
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
