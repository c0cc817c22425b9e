package dev.logkv.engine.base.fs;

import java.nio.file.Path;

/**
 * For tests that depend on the type of a mount, or in which a FUSE mount stands for a local disk.
 */
public final class LocalDisks {

    private LocalDisks() {}

    /** Returns whether a store in a directory appends buffered records with write calls. */
    public static boolean hasCheapCalls(Path directory) {
        return Mounts.SYSTEM.hasCheapCalls(directory);
    }

    /** Returns the real file system, on which a store keeps no lease whatever the mount's type. */
    public static FileSystem fileSystem() {
        return new DiskFileSystem(
                new Mounts() {
                    @Override
                    boolean isLocal(Path directory) {
                        return true;
                    }
                });
    }
}
