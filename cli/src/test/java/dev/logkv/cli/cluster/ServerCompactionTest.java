package dev.logkv.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code compact --server}. */
class ServerCompactionTest {
    @TempDir Path directory;

    @Test
    void compact_eachScope_runsOnTheServer() throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        var options = ServerOptions.builder().port(0).password("secret").build();
        try (LogKV store = LogKV.inMemory();
                var server = LogKVServer.start(store, options)) {
            server.execute("KV.PUT", "b", "k", "v");
            String login = "--password-file " + password;

            assertThat(compact(server, "-q").err()).contains("NOAUTH", "check --password-file");
            assertThat(compact(server, login).out()).matches("compacted .* in .*\n");
            assertThat(store.stats().entries()).isZero();
            assertThat(compact(server, login + " -q --db 2")).isEqualTo(new Cli.Result(0, "", ""));
            assertThat(compact(server, login + " -b b --hex --prefix ff00").exitCode()).isZero();

            Cli.Result missing = compact(server, login + " -b c");
            assertThat(missing.exitCode()).isEqualTo(4);
            assertThat(missing.err()).contains("has failed: ERR this server has no bucket 'c'");
        }
    }

    @Test
    void run_interrupted_cancelsItsOwnCompaction() throws IOException {
        var err = new ByteArrayOutputStream();
        Streams streams = Streams.of(InputStream.nullInputStream(), err, err);
        try (var node = new MockNode()) {
            node.answers(request -> {
                if (request.endsWith("STATUS")) {
                    streams.interrupt();
                    return status(7, "waiting", "");
                }
                return request.endsWith("START") ? ":7" : ":1";
            });

            int exitCode =
                    ServerCompaction.run(
                            node.address(), new LoginArguments(), List.of(), streams, false);

            assertThat(exitCode).isEqualTo(130);
            assertThat(node.requests).endsWith("KV.COMPACT CANCEL 7");
            assertThat(err.toString(StandardCharsets.UTF_8))
                    .contains("waiting for a replica", "the compaction was cancelled");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "7, failed, CORRUPT a file, 3, CORRUPT a file",
        "7, failed, DISKFULL no space, 4, DISKFULL no space",
        "7, cancelled, '', 4, cancelled by another client",
        "8, done, '', 4, its result is unknown"
    })
    void compact_thatIsNotDone_fails(int id, String state, String error, int exitCode, String text)
            throws IOException {
        try (var node = new MockNode()) {
            node.answers(request -> request.endsWith("START") ? ":7" : status(id, state, error));

            Cli.Result result = Cli.run("compact", "--server", node.address());

            assertThat(result.exitCode()).isEqualTo(exitCode);
            assertThat(result.err()).contains(text);
        }
    }

    private static String status(int id, String state, String error) {
        return "*10\r\n+id\r\n:%s\r\n+state\r\n+%s\r\n+error\r\n+%s\r\n".formatted(id, state, error)
                + "+done_bytes\r\n:1\r\n+total_bytes\r\n:2";
    }

    private static Cli.Result compact(LogKVServer server, String options) {
        String address = "127.0.0.1:" + server.address().getPort();
        return Cli.run(
                Stream.concat(
                                Stream.of("compact", "--server", address),
                                Stream.of(options.split(" ")))
                        .toArray());
    }
}
