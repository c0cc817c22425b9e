package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharingViolationsTest {

    private final AtomicLong waitedNanos = new AtomicLong();

    @Test
    void retry_violationPersists_failsAfterTheLimitWithARemedy() {
        var violation =
                new FileSystemException("f", null, "wird von einem anderen Prozess verwendet");
        assertThatThrownBy(() -> retry(violation))
                .hasMessageContainingAll("f: wird", "another program", "exclude the directory")
                .hasCause(violation);
        long limit = SharingViolations.WAIT_NANOS_MAX;
        assertThat(waitedNanos.get()).isBetween(limit, limit + limit / 100);
    }

    @Test
    void retry_fileIsMissingOrDiskIsFull_failsAtOnce() {
        var missing = new NoSuchFileException("f");
        var full = new FileSystemException("f", null, "There is not enough space on the disk");
        assertThatThrownBy(() -> retry(missing)).isSameAs(missing);
        assertThatThrownBy(() -> retry(full)).isSameAs(full);
        assertThat(waitedNanos).hasValue(0);
    }

    private String retry(IOException failure) throws IOException {
        return SharingViolations.retry(
                () -> {
                    throw failure;
                },
                SharingViolations::matches,
                waitedNanos::addAndGet);
    }
}
