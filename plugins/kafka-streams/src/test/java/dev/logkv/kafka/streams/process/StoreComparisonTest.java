package dev.logkv.kafka.streams.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures throughput and memory for 50 partitions on LogKV and on Kafka's RocksDB stores, each in
 * its own JVM, and prints them. Only with {@code -Pbroker}.
 */
@Tag("broker")
class StoreComparisonTest {

    @TempDir private Path directory;

    @Test
    void stores_haveTheSameEntries() throws Exception {
        List<String> rocks = run("RocksDB");
        List<String> log = run("LogKV");

        assertThat(log.getFirst()).startsWith("entries ").isEqualTo(rocks.getFirst());
    }

    /** Returns the output lines with the entries' checksum and the measurements. */
    private List<String> run(String kind) throws Exception {
        Path output = directory.resolve(kind + ".log");
        try (ChildProcess load =
                ChildProcess.start(
                        output, StoreLoad.class, kind, directory.resolve(kind).toString())) {
            assertThat(load.waitFor()).isZero();
        }
        List<String> lines =
                Files.readAllLines(output).stream()
                        .filter(line -> line.startsWith("entries ") || line.startsWith(kind + ":"))
                        .toList();
        lines.forEach(System.out::println);
        return lines;
    }
}
