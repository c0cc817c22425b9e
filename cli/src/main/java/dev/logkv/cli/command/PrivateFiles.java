package dev.logkv.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates files for their owner alone, where the file system has POSIX permissions. */
public final class PrivateFiles {

    private PrivateFiles() {}

    /** Creates a file that must not exist. */
    public static void create(Path file) throws IOException {
        Files.createFile(file, attributes(file, "rw-------"));
    }

    /**
     * Returns the attributes that give a new file some permissions, or none if they are not
     * supported.
     */
    public static FileAttribute<?>[] attributes(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
