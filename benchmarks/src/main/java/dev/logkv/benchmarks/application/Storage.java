package dev.logkv.benchmarks.application;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage layer of the application. A commit survives a crash of the process, but is not
 * fsynced. Not thread-safe.
 */
public interface Storage extends AutoCloseable {

    /** A store and its settings. Those of peers are found as services. */
    interface Kind {

        /** Returns its name on the command line. */
        String name();

        /** Opens a store, and creates it if the directory is empty. */
        Storage open(Path directory);
    }

    /** A key and its value. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or hashed
    record Pair(byte[] key, byte[] value) {}

    /** A put into a column. */
    record Put(Column column, Pair pair) {}

    /** A snapshot of all columns. */
    interface View extends AutoCloseable {

        byte @Nullable [] get(Column column, byte[] key);

        /** Returns up to {@code limit} entries, in order, from an inclusive key. */
        List<Pair> scan(Column column, byte[] from, int limit);

        @Override
        void close();
    }

    /** Applies the puts in one transaction. */
    void commit(List<Put> puts);

    /** Returns the entry with the greatest key that is at most the given one. */
    @Nullable Pair floor(Column column, byte[] key);

    View snapshot();

    @Override
    void close();
}
