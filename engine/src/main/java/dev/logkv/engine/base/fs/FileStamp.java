package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a mapped file from a later one with the same name, without keeping it open.
 *
 * @param key the file key, unique while the file is mapped; the creation time where there are no
 *     file keys
 * @param modifiedNanos the last modification time, or 0 if that is not recorded
 */
public record FileStamp(Object key, long modifiedNanos) {

    /** Returns the stamp of a file on disk, or null if there is none. */
    static @Nullable FileStamp of(Path path) throws IOException {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return new FileStamp(
                    file.fileKey() == null ? file.creationTime() : file.fileKey(),
                    file.lastModifiedTime().to(TimeUnit.NANOSECONDS));
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
