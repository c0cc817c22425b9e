package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that messages about I/O errors give the path, the cause and a remedy. */
class FileFailureTest {

    private static final Path PATH = Path.of("/data/LOCK");

    private static IOException explained(IOException failure) {
        return FileFailure.explained(PATH, failure);
    }

    @Test
    void explained_whatJavaTellsByTheClass_isInTheMessageWithThePath() {
        assertThat(explained(new AccessDeniedException("/data/LOCK")))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessage(
                        "/data/LOCK: permission denied; grant access to the user that runs this program");
        assertThat(explained(new NoSuchFileException("/LOCK")))
                .isInstanceOf(NoSuchFileException.class)
                .hasMessage("/LOCK: no such file or directory");
        assertThat(explained(new NoSuchFileException("/missing/LOCK")))
                .hasMessage(
                        "/missing/LOCK: there is no directory "
                                + Path.of("/missing")
                                + "; create it first");
        assertThat(explained(new FileAlreadyExistsException("/data/LOCK")))
                .isInstanceOf(FileAlreadyExistsException.class)
                .hasMessage("/data/LOCK: the file or directory already exists");
    }

    @Test
    void explained_whatTheSystemSays_tellsWhatWouldHelp() {
        assertThat(explained(new FileSystemException("/data", null, "Read-only file system")))
                .hasMessageStartingWith("/data: read-only file system; nothing can");
        assertThat(explained(new FileSystemException("/data/a", null, "Not a directory")))
                .hasMessage("/data/a: a part of this path is a file, not a directory");
        IOException other = new FileSystemException("/data", null, "Too many open files");
        assertThat(explained(other)).isSameAs(other);
    }

    @Test
    void explained_aFullDevice_isStillKnownAsOne_andHasAPath() {
        for (IOException failure :
                List.of(
                        new IOException("No space left on device"),
                        new FileSystemException(
                                PATH.toString(), null, "No space left on device"))) {
            assertThat(explained(failure))
                    .hasMessage(PATH + ": No space left on device; free some disk space")
                    .matches(FullDevice::isReasonOf)
                    .hasCause(failure);
        }
    }

    @Test
    void ofMapAndOfLock_fileSystemRefuses_nameTheCauseAndAWayOut() {
        assertThat(FileFailure.ofMap("/data/1.log", new IOException("No such device")))
                .isInstanceOf(FileFailure.Unmappable.class)
                .hasMessageContainingAll("/data/1.log", "No such device", "mmap", "local disk");
        assertThat(FileFailure.ofLock(PATH, new IOException("No locks available")))
                .hasMessageContainingAll(PATH.toString(), "cannot lock files", "local disk");
    }

    @Test
    void ofMap_anotherCause_doesNotBlameTheFileSystem() {
        for (IOException failure :
                List.of(
                        new IOException("Map failed", new OutOfMemoryError()),
                        new IOException("No space left on device"),
                        new ClosedChannelException())) {
            assertThat(FileFailure.ofMap("/data/1.log", failure)).isSameAs(failure);
        }
    }

    /** Builds the messages the way the engine does when it translates a failure for the API. */
    @Test
    void messageOfTheApi_hasNoClassName() {
        IOException failure = explained(new AccessDeniedException("/data/LOCK"));

        assertThat(new LogKVException.Io("cannot open the store in /data: " + failure, failure))
                .hasMessage("cannot open the store in /data: " + failure.getMessage());
        assertThat(new LogKVException.ReadOnly("a sync failed", new IOException("EIO")))
                .hasMessageContaining("a sync failed (EIO); close it");
    }
}
