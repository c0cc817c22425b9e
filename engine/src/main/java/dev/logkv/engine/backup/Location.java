package dev.logkv.engine.backup;

import dev.logkv.engine.fs.FileSystem;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Where a store was when it was backed up. Only this tells a store from a copy of its files.
 *
 * @param host name of the machine; empty if unknown
 * @param path real path of the store's directory; empty if unknown
 * @param inode of that directory; 0 if unknown
 */
record Location(String host, String path, long inode) {

    /** Of a backup in format version 1. */
    static final Location UNKNOWN = new Location("", "", 0);

    static Location of(FileSystem fileSystem, Path store) throws IOException {
        Path real = fileSystem.realPath(store);
        return new Location(fileSystem.host(), real.toString(), fileSystem.directoryNumber(real));
    }

    boolean isKnown() {
        return !path.isEmpty();
    }

    /** Returns whether two locations are one place. A restore or a repair changes the inode. */
    boolean isSamePlace(Location other) {
        return path.equals(other.path) && host.equals(other.host);
    }

    /**
     * Returns whether at most the host differs, as it does for a job in a new container. That is no
     * proof: the roots of volumes and the directories of cloned disks have equal inodes too.
     */
    boolean mayBeSameVolume(Location other) {
        return path.equals(other.path) && inode != 0 && inode == other.inode;
    }

    /** Returns this for messages and listings. */
    String text() {
        return host.isEmpty() ? path : host + ":" + path;
    }
}
