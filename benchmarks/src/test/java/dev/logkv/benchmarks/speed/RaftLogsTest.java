package dev.logkv.benchmarks.speed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftLogsTest {

    @TempDir Path node;

    private final RaftLogs logs = new RaftLogs();

    @Test
    void bytes_segmentIsClosedAndPurged_countsItOnceWithoutItsPadding() throws IOException {
        Path log = Files.createDirectories(node.resolve("raft/current"));
        Files.write(log.resolve("raft-meta"), new byte[] {1, 1, 1, 1, 1, 1, 1});
        Path open = Files.write(log.resolve("log_inprogress_0"), new byte[] {1, 0, 1, 0, 0, 0});
        logs.observe(node);
        assertThat(logs.bytes()).isEqualTo(3);

        Files.delete(open);
        Path closed = Files.write(log.resolve("log_0-8"), new byte[] {1, 0, 1, 1, 1});
        logs.observe(node);
        Files.delete(closed);
        Files.write(log.resolve("log_inprogress_9"), new byte[] {1, 1, 0, 0, 0, 0});
        logs.observe(node);

        assertThat(logs.bytes()).isEqualTo(5 + 2);
    }

    @Test
    void bytes_noSegment_fails() throws IOException {
        logs.observe(node);

        assertThatThrownBy(logs::bytes).hasMessageContaining("no file of a node matches");
    }
}
