package dev.logkv.engine.backup.format;

import dev.logkv.engine.base.fs.FileSystem;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The host and directory of a store at the time of a backup. Nothing else distinguishes a store
 * from a plain copy of its files.
 *
 * @param host the host name; empty if unknown
 * @param path the real path of the store's directory; empty if unknown
 * @param inode the directory's inode number; 0 if unknown
 */
public record Location(String host, String path, long inode) {

    /** The location of a backup in format version 1. */
    static final Location UNKNOWN = new Location("", "", 0);

    public static Location of(FileSystem fileSystem, Path store) throws IOException {
        Path real = fileSystem.realPath(store);
        return new Location(fileSystem.host(), real.toString(), fileSystem.directoryNumber(real));
    }

    public boolean isKnown() {
        return !path.isEmpty();
    }

    /**
     * Returns whether host and path are equal. Ignores the inode, which a restore or repair
     * changes.
     */
    public boolean isSamePlace(Location other) {
        return path.equals(other.path) && host.equals(other.host);
    }

    /**
     * Returns whether at most the host differs, as for a job in a new container. This is not proof:
     * volume roots and directories on cloned disks also have equal inode numbers.
     */
    public boolean mayBeSameVolume(Location other) {
        return path.equals(other.path) && inode != 0 && inode == other.inode;
    }

    /** Formats the location for messages and listings. */
    public String text() {
        return host.isEmpty() ? path : host + ":" + path;
    }
}
