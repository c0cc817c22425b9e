package dev.logkv.testkit.fs;

import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The directories and files that one simulated crash left on disk. Images share their pages, so
 * opening one is cheap.
 */
public final class CrashImage {

    private final String name;
    private final boolean processDeath;
    private final SortedMap<Path, SortedMap<String, Content>> directories;
    private final @Nullable PageCache pageCache;
    private final MemoryPool pool;
    private final long hash;

    CrashImage(
            String name,
            boolean processDeath,
            SortedMap<Path, SortedMap<String, Content>> directories,
            @Nullable PageCache pageCache,
            MemoryPool pool) {
        this.name = name;
        this.processDeath = processDeath;
        this.directories = directories;
        this.pageCache = pageCache;
        this.pool = pool;
        this.hash = hash(directories);
    }

    private static long hash(SortedMap<Path, SortedMap<String, Content>> directories) {
        long hash = 0;
        for (Map.Entry<Path, SortedMap<String, Content>> directory : directories.entrySet()) {
            hash = Page.mix(hash, directory.getKey().hashCode());
            for (Map.Entry<String, Content> file : directory.getValue().entrySet()) {
                hash = Page.mix(hash, file.getKey().hashCode());
                hash = Page.mix(hash, file.getValue().hash());
            }
        }
        return hash;
    }

    /**
     * Returns the boundary number and the name of the crash state. It is the same in every run with
     * the same seed.
     */
    public String name() {
        return name;
    }

    /**
     * Returns whether this was a process crash rather than a power loss. All acknowledged writes
     * must survive a process crash; only those acknowledged as durable must survive a power loss.
     */
    public boolean isProcessDeath() {
        return processDeath;
    }

    /** Returns a hash of all names and bytes. */
    public long contentHash() {
        return hash;
    }

    /**
     * Opens the image as a file system that cannot crash. Close it so that the next image can reuse
     * its memory.
     */
    public SimulatedFileSystem open() {
        return restore(new SimulatedFileSystem(null, pool));
    }

    /**
     * Opens the image as a file system that can crash again. After a process crash, unsynced data
     * remains unsynced, so a power loss can still discard it. The exception is a crash in the
     * middle of a write or a memory-mapped store: that image is treated as fully durable.
     */
    public SimulatedFileSystem openCrashable(CrashOptions options) {
        SimulatedFileSystem fs = new SimulatedFileSystem(options, pool);
        if (pageCache == null) {
            return restore(fs);
        }
        pageCache.restore(fs);
        fs.forgetFresh();
        return fs;
    }

    private SimulatedFileSystem restore(SimulatedFileSystem fs) {
        directories.forEach((path, files) -> {
            DirectoryNode directory = fs.node(path);
            files.forEach((file, content) -> fs.restore(directory, file, content));
        });
        return fs;
    }

    @Override
    public String toString() {
        return name;
    }
}
