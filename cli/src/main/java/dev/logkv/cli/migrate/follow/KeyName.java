package dev.logkv.cli.migrate.follow;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key's name together with its database number. */
@SuppressWarnings("ArrayRecordComponent") // compared by content
record KeyName(int database, byte[] name) {
    /** Returns the approximate heap size of this key as an entry of a set. */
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
