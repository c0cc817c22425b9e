package dev.logkv.engine.typed.map;

import dev.logkv.Cursor;

/**
 * An encoded key and value, as stored in a bucket.
 *
 * @param value empty if only keys are read
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record StoredEntry(byte[] key, byte[] value) {

    private static final byte[] NO_VALUE = {};

    /** Returns a copy of a cursor's current entry. */
    static StoredEntry at(Cursor cursor, boolean hasValue) {
        return new StoredEntry(cursor.key(), hasValue ? cursor.value() : NO_VALUE);
    }

    /**
     * Returns a deep copy to pass to a codec, because a codec may hand the arrays to application
     * code that modifies them.
     */
    StoredEntry copy() {
        return new StoredEntry(key.clone(), value.clone());
    }

    long bytes() {
        return (long) key.length + value.length;
    }
}
