package dev.logkv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a temporary file is deleted when the process is terminated. */
@DisabledOnOs(OS.WINDOWS) // which ends a process without asking it
class TemporaryPathTest {

    @TempDir Path temp;

    /** Holds a temporary file until the process is terminated. */
    static final class Holder {

        private Holder() {}

        /** Takes what the file is to lie beside. */
        public static void main(String[] args) throws IOException {
            try (TemporaryPath file = TemporaryPath.beside(Path.of(args[0]), ".unfinished-")) {
                Files.writeString(file.path(), "half");
                System.out.println(file.path());
                System.in.read(); // nobody writes to it
            }
        }
    }

    @Test
    void file_whenTheProcessIsToldToEnd_goesAway() throws Exception {
        Path other = Files.writeString(temp.resolve("out.csv"), "old");
        Process process =
                new ProcessBuilder(
                                ChildJvm.command(
                                        System.getProperty("java.class.path"),
                                        Holder.class,
                                        List.of(),
                                        other.toString()))
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        try {
            assertThat(Path.of(process.inputReader().readLine())).hasContent("half");
            process.destroy();
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        assertThat(temp).isDirectoryContaining(other::equals);
        assertThat(temp.toFile().list()).hasSize(1);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void deleteAbandoned_deletesOnlyOldDirectoriesWithThePrefix(@TempDir Path parent)
            throws IOException {
        Instant limit = Instant.ofEpochSecond(1_000_000);
        Path abandoned = directory(parent.resolve("scratch1"), limit.minusSeconds(10));
        Path recent = directory(parent.resolve("scratch2"), limit.plusSeconds(10));
        Path other = directory(parent.resolve("scratchpad"), limit.minusSeconds(10));
        Path link = Files.createSymbolicLink(parent.resolve("scratch3"), other);

        try (TemporaryPath own = TemporaryPath.beside(parent.resolve("own"), "")) {
            own.deleteAbandoned("scratch", limit);
        }

        assertThat(abandoned).doesNotExist();
        assertThat(recent.resolve("file")).exists();
        assertThat(link.resolve("file")).exists();
    }

    private static Path directory(Path path, Instant changed) throws IOException {
        Files.createFile(Files.createDirectory(path).resolve("file"));
        return Files.setLastModifiedTime(path, FileTime.from(changed));
    }
}
