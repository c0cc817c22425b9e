package dev.logkv.engine.memtable;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;

/**
 * The bit layout of a memtable's hash slots and entries. Both are arrays of 64-bit words in native
 * byte order:
 *
 * <pre>
 * slot   := tag u32 (high), link u32 (low)      0 if empty
 * entry  := link u32 (high), offset u32 (low)
 * </pre>
 *
 * <p>A tag is the upper half of the key's hash. A link is an entry number plus one, or 0 for none.
 * An entry's link refers to the previous operation on the same key, and its offset is the
 * operation's position in the log segment.
 */
final class MemtableLayout {

    static final long SLOT_BYTES = Long.BYTES;
    static final long ENTRY_BYTES = Long.BYTES;

    /** The maximum size of a log segment, because an entry's offset has 32 bits. */
    static final long LOG_BYTES_MAX = 1L << 32;

    private static final long LOW = 0xffff_ffffL;
    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG;

    private MemtableLayout() {}

    /** Returns the number of slots that keeps the load factor at or below 3/4. */
    static long slotsFor(long keys) {
        return keys + keys / 3 + 2;
    }

    /** Returns whether the load factor has reached 3/4. */
    static boolean isFull(long keys, long slots) {
        return keys * 4 >= slots * 3;
    }

    static long tag(long hash) {
        return hash >>> 32;
    }

    /**
     * Returns the slot where probing for a tag starts. It is monotonic in the tag, so a resize
     * walks both tables in order and reads no keys. The slot count need not be a power of two.
     */
    static long home(long tag, long slots) {
        return (tag * slots) >>> 32;
    }

    static long slot(long tag, long link) {
        return (tag << 32) | link;
    }

    static long tagOf(long slot) {
        return slot >>> 32;
    }

    static long linkOf(long slot) {
        return slot & LOW;
    }

    static long entry(long previousLink, long offset) {
        return (previousLink << 32) | offset;
    }

    static long previousLinkOf(long entry) {
        return entry >>> 32;
    }

    static long offsetOf(long entry) {
        return entry & LOW;
    }

    static long get(MemorySegment words, long index) {
        return words.get(WORD, index << 3);
    }

    static void set(MemorySegment words, long index, long word) {
        words.set(WORD, index << 3, word);
    }

    /** Reads a word with acquire semantics. */
    static long getAcquire(MemorySegment words, long index) {
        long word = get(words, index);
        VarHandle.acquireFence();
        return word;
    }

    static void setRelease(MemorySegment words, long index, long word) {
        VarHandle.releaseFence();
        set(words, index, word);
    }
}
