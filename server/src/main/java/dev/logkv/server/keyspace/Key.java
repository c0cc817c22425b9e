package dev.logkv.server.keyspace;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The name of a key in a database. The array must not change. */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode use the content
public record Key(int database, byte[] name) implements Comparable<Key> {

    @Override
    public int compareTo(Key other) {
        return database != other.database
                ? Integer.compare(database, other.database)
                : Arrays.compareUnsigned(name, other.name);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key that
                && database == that.database
                && Arrays.equals(name, that.name);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(name) + database;
    }
}
