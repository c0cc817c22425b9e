package dev.logkv.benchmarks.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** A key-value store that takes part: its name, what it can do, how it is tuned, how it opens. */
public interface EngineKind {

    /** Returns its name on the command line, in lower case. */
    String name();

    /** Returns its name in tables. */
    String title();

    /** Returns what it can do beyond put, get and delete. */
    Set<Capability> capabilities();

    /** Returns whether an acknowledged put survives the death of the process without a sync. */
    boolean survivesKill();

    /** Returns what it is tuned with, beside its defaults. */
    List<Setting> settings();

    /** Returns the flags of the JVM that it needs. */
    List<String> jvmFlags();

    /** Returns how the files of its jars begin, its own first, then those it depends on. */
    List<String> jars();

    /** Returns how many times the bytes of the data it may take on disk at its worst. */
    int spaceFactor();

    /** Returns how long values have to be for it to be another engine than its relatives. */
    default int valueBytesMin() {
        return 0;
    }

    /** Returns whether this takes part only where transactions are measured. */
    default boolean isForTransactions() {
        return false;
    }

    /** Returns whether this takes part only in the application shapes. */
    default boolean isForShapes() {
        return false;
    }

    /**
     * Returns whether this is no store, but shows what the machine gives at most. It takes part
     * where {@code Family.hasLimit} says so.
     */
    default boolean isLimit() {
        return false;
    }

    /** Opens the store in a directory, which exists, and creates the store when there is none. */
    Engine open(Path directory, Scale scale);

    /** Like {@link #open}, but keeps the engine's periodic background sync if it has one. */
    default Engine openWithBackgroundSync(Path directory, Scale scale) {
        return open(directory, scale);
    }

    /**
     * Creates a store, loads it, makes it durable and closes it. Needs {@link
     * Capability#BULK_LOAD}.
     */
    default void load(Path directory, BulkEntries entries) throws IOException {
        throw new UnsupportedOperationException("no bulk loads");
    }
}
