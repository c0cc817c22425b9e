package dev.logkv.cli.export;

import dev.logkv.cli.command.TemporaryPath;
import dev.logkv.engine.tool.EngineTools;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a file atomically, by writing a temporary sibling and renaming it. For a symbolic link
 * the target is replaced, and the old file's permissions are kept. Devices and pipes are written
 * directly.
 */
final class AtomicFile {

    private AtomicFile() {}

    /** Writes the content of a file, and closes the stream. */
    @FunctionalInterface
    interface Content {
        void write(OutputStream out) throws IOException;
    }

    static void write(Path file, Content content) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            // A device ignores the truncation. A reparse point on Windows needs it.
            OutputStream out =
                    Files.newOutputStream(
                            file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
            content.write(new Target(out, file));
            return;
        }
        Path target = Files.isSymbolicLink(file) && Files.exists(file) ? file.toRealPath() : file;
        try (TemporaryPath unfinished = beside(target)) {
            Path written = unfinished.path();
            Set<PosixFilePermission> permissions = permissions(target);
            if (permissions != null) {
                Set<PosixFilePermission> meanwhile = EnumSet.of(PosixFilePermission.OWNER_WRITE);
                meanwhile.addAll(permissions);
                Files.setPosixFilePermissions(written, meanwhile);
            }
            content.write(
                    new Target(Files.newOutputStream(written, StandardOpenOption.WRITE), target));
            if (permissions != null) {
                Files.setPosixFilePermissions(written, permissions);
            }
            EngineTools.move(written, target);
        }
    }

    /** Adds the file name to write errors, which the operating system reports without it. */
    private static final class Target extends FilterOutputStream {

        private final Path file;

        Target(OutputStream out, Path file) {
            super(out);
            this.file = file;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                throw new IOException("cannot write " + file + ": " + e.getMessage(), e);
            }
        }
    }

    /** Returns the permissions of a file, or null if it is new or the file system is not POSIX. */
    private static @Nullable Set<PosixFilePermission> permissions(Path file) throws IOException {
        var view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view == null || !Files.exists(file) ? null : view.readAttributes().permissions();
    }

    /** Creates the temporary file. A failure names the target, which is the name the user knows. */
    private static TemporaryPath beside(Path target) throws IOException {
        try {
            return TemporaryPath.beside(target, ".unfinished-");
        } catch (FileSystemException e) {
            String message = EngineTools.explain(e);
            throw new IOException(message.replace(e.getFile(), target.toString()), e);
        }
    }
}
