package dev.logkv.server.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests which failures are retried, and how often. */
class FileRetryTest {
    private final Queue<IOException> failures =
            new ArrayDeque<>(List.of(new FileSystemException("a"), new AccessDeniedException("a")));

    private void change() throws IOException {
        if (!failures.isEmpty()) {
            throw failures.remove();
        }
    }

    @Test
    void run_fileIsOpenForAWhile_succeeds() throws IOException {
        FileRetry.run(3, 0, this::change);

        assertThat(failures).isEmpty();
    }

    @Test
    void run_fileStaysOpen_throwsTheLastFailure() {
        assertThatThrownBy(() -> FileRetry.run(2, 0, this::change))
                .isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void run_otherFailure_isNotRetried() {
        failures.add(new NoSuchFileException("a"));

        assertThatThrownBy(() -> FileRetry.run(9, 0, this::change))
                .isInstanceOf(NoSuchFileException.class);
    }
}
