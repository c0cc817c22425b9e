package dev.logkv.benchmarks.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The description of an engine: its name, capabilities and tuning, and a factory for stores. */
public interface EngineKind {

    /** Returns its name on the command line, in lower case. */
    String name();

    /** Returns its name in reports. */
    String title();

    /** Returns what it can do beyond put, get and delete. */
    Set<Capability> capabilities();

    /** Returns whether acknowledged, unsynced puts survive a kill of the process. */
    boolean survivesKill();

    /** Returns the settings that the report lists. */
    List<Setting> settings();

    /** Returns the JVM flags that it needs. */
    List<String> jvmFlags();

    /** Returns the file name prefixes of its jars: its own first, then its dependencies. */
    List<String> jars();

    /** Returns its worst expected space amplification, for the disk space check. */
    int spaceFactor();

    /** Returns the smallest value size at which this variant differs from its base engine. */
    default int valueBytesMin() {
        return 0;
    }

    /** Returns whether it runs only the transaction workloads. */
    default boolean isForTransactions() {
        return false;
    }

    /** Returns whether it runs only the application shapes. */
    default boolean isForShapes() {
        return false;
    }

    /**
     * Returns whether this is the hardware baseline, which runs only the families with {@code
     * Family.hasLimit}.
     */
    default boolean isLimit() {
        return false;
    }

    /** Opens the store in an existing directory, creating it if necessary. */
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
