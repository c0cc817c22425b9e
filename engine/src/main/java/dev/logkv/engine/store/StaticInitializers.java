package dev.logkv.engine.store;

import java.util.List;

/**
 * Runs the larger static initializers when a store is opened. The JVM never repeats one that has
 * run out of memory, so they must not be left to a read or a flush during a heap shortage. {@code
 * StaticInitializersTest} finds those that are missing here.
 */
final class StaticInitializers {

    /** The classes to initialize. They are listed by name because some are package-private. */
    private static final List<String> CLASSES =
            List.of(
                    "dev.logkv.ProgressListener",
                    "dev.logkv.engine.base.encoding.ScratchArrays",
                    "dev.logkv.engine.base.entry.RangeDeletions",
                    "dev.logkv.engine.base.fs.DirectReader",
                    "dev.logkv.engine.base.fs.DiskReader",
                    "dev.logkv.engine.log.MappedStores",
                    "dev.logkv.engine.log.recovery.LogSink",
                    "dev.logkv.engine.table.format.DeletionsSection",
                    "dev.logkv.engine.tree.version.NumberedFile",
                    "dev.logkv.engine.tree.version.Run",
                    "dev.logkv.engine.tree.version.VersionBuilder");

    private StaticInitializers() {}

    /**
     * Initializes the classes.
     *
     * @param needsIndexRows whether to include the class that reads the list of secondary indexes.
     *     A writable store with a typed bucket needs it for the first write to any bucket.
     */
    static void run(boolean needsIndexRows) {
        CLASSES.forEach(StaticInitializers::initialize);
        if (needsIndexRows) {
            initialize("dev.logkv.engine.typed.bucket.Rows");
        }
    }

    private static void initialize(String name) {
        try {
            Class.forName(name);
        } catch (ClassNotFoundException ignored) {
            // A code shrinker, such as ProGuard, has removed or renamed the class.
        }
    }
}
