package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Resolves paths, also below a directory that the user may traverse but not list. */
final class RealPaths {

    private RealPaths() {}

    /**
     * Returns the real path of an existing file. On Windows, {@link Path#toRealPath} lists every
     * ancestor. If that is denied, the result is only absolute and normalized, so one file can have
     * several results.
     */
    static Path of(Path path) throws IOException {
        try {
            return path.toRealPath();
        } catch (AccessDeniedException e) {
            if (DiskFileSystem.isPosix(path)) {
                throw e;
            }
            // Throws if the file itself is missing or inaccessible.
            BasicFileAttributes _ = Files.readAttributes(path, BasicFileAttributes.class);
            return path.toAbsolutePath().normalize();
        }
    }
}
