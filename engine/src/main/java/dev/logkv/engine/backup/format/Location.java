package dev.logkv.engine.backup.format;

import dev.logkv.engine.base.fs.FileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;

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

    /** Returns a hash of the host and the path. On disk: never change. */
    public long hash() {
        return UUID.nameUUIDFromBytes(text().getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
    }

    /** Returns whether the inodes are equal, which they also are on a cloned disk. */
    public boolean mayBeSameDirectory(Location other) {
        return inode != 0 && inode == other.inode;
    }

    /** Formats the location for messages and listings. */
    public String text() {
        return host.isEmpty() ? path : host + ":" + path;
    }
}
