package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CorruptValueTest {

    private static final String VALUE = "1234567890";

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void command_bitFlippedAfterFirstRead_failsByDefault(boolean flushed) throws IOException {
        try (LogKVServer server =
                LogKVServer.start(directory, ServerOptions.builder().port(0).build())) {
            server.execute("SET", "k", VALUE);
            if (flushed) {
                server.store().flush();
            }
            server.execute("GET", "k");
            flipValue(flushed ? ".table" : ".log");

            for (String command :
                    List.of("GET k", "APPEND k 0", "INCR k", "EXPIRE k 100", "RENAME k other")) {
                assertThatThrownBy(() -> server.execute(command.split(" ")))
                        .as(command)
                        .hasMessageStartingWith("CORRUPT");
            }
        }
    }

    private void flipValue(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path path : files.filter(file -> file.toString().endsWith(suffix)).toList()) {
                int at = Files.readString(path, StandardCharsets.ISO_8859_1).indexOf(VALUE);
                if (at >= 0) {
                    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                        file.seek(at);
                        file.write(VALUE.charAt(0) ^ 2);
                    }
                }
            }
        }
    }
}
