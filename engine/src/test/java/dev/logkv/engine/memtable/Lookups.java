package dev.logkv.engine.memtable;

import dev.logkv.engine.base.entry.Operation;

/** Reads a memtable as a get does. */
final class Lookups {

    /** Reused, because a test counts the allocations of a lookup. */
    private static final ThreadLocal<Operation> VIEW = ThreadLocal.withInitial(Operation::new);

    private Lookups() {}

    /** Returns the offset in the log of the newest visible operation on a key, or -1. */
    static long offset(Memtable memtable, long hash, int bucket, byte[] key, long sequenceMax) {
        long sequence = memtable.findSequence(hash, bucket, key, sequenceMax);
        if (sequence < 0) {
            return -1;
        }
        Operation found = memtable.operation(sequence, VIEW.get());
        return found.keyOffset() - found.headerBytes(found.kind());
    }
}
