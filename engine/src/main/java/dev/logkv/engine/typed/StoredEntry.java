package dev.logkv.engine.typed;

import dev.logkv.Cursor;

/**
 * A key and its value as a bucket has them.
 *
 * @param value empty where only keys are read
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record StoredEntry(byte[] key, byte[] value) {

    private static final byte[] NO_VALUE = {};

    /** Returns a copy of the entry that a cursor is at. */
    static StoredEntry at(Cursor cursor, boolean hasValue) {
        return new StoredEntry(cursor.key(), hasValue ? cursor.value() : NO_VALUE);
    }

    /** Returns a copy for a codec, which may pass the arrays on to code that changes them. */
    StoredEntry copy() {
        return new StoredEntry(key.clone(), value.clone());
    }

    long bytes() {
        return (long) key.length + value.length;
    }
}
