package dev.logkv.engine.store.admin;

import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableMemory;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Replays a log into memtables, so that a repair can read it in key order. Closing frees the
 * memory.
 */
final class LogMemtables implements LogSink, AutoCloseable {

    private final List<Memtable> memtables = new ArrayList<>();

    @Override
    public void segment(SegmentHeader header, MemorySegment bytes) {
        memtables.add(new Memtable(new MemtableMemory(0), bytes, header.firstSequence(), 0));
    }

    @Override
    public void record(RecordScanner record) {
        memtables.getLast().index(record.operationsFrom(), record.end());
    }

    List<Memtable> memtables() {
        return memtables;
    }

    @Override
    public void close() {
        memtables.forEach(Memtable::close);
        memtables.clear();
    }
}
