package dev.logkv.engine.base.entry;

import java.lang.foreign.MemorySegment;

/**
 * The values of some entries, which are stored apart from their keys. A value is read, verified and
 * decoded only when one of these methods asks for it, so each may throw {@link
 * dev.logkv.LogKVException.Corruption}. The "value" of a separated entry is its {@link
 * ValuePointer}. Each method gets an entry's number and its {@link Operation#storedBytes()}.
 */
public interface ValueSource {

    /** Returns a copy of an entry's value. */
    byte[] copyOfValue(int entry, int length);

    /** Copies an entry's value into an array, and may overwrite what follows it there. */
    void copyValue(int entry, int length, byte[] target, int at);

    /** Brings the values into memory for a later read, without decoding them. */
    void load();

    /** Returns an entry's value in read-only memory. */
    MemorySegment value(int entry, int length);
}
