package dev.logkv.cli.migrate;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key of a database. */
@SuppressWarnings("ArrayRecordComponent") // compared by content
record KeyName(int database, byte[] name) {
    /** Returns about how much heap it takes in a set. */
    long heapBytes() {
        return 96L + name.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyName key
                && database == key.database
                && Arrays.equals(name, key.name);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(name) + database;
    }
}
