package dev.logkv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ServerOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands keep out of the buckets of a server's Redis keys. */
class ReservedBucketsTest {

    private static final ServerOptions ANY_PORT = ServerOptions.builder().port(0).build();

    @TempDir Path temp;

    private Path store;
    private List<String> used;

    @BeforeEach
    void serve() {
        store = temp.resolve("store");
        try (var server = LogKVServer.start(store, ANY_PORT)) {
            server.execute("SET", "n", "41", "EX", "100000");
            server.execute("RPUSH", "list", "x".repeat(100_000), "y".repeat(100_000));
            used = server.store().bucketNames();
        }
    }

    @Test
    void miss_inTheDefaultBucket_saysThatRedisKeysAreApart() {
        assertThat(
                        List.of(
                                Cli.run("get", store, "n"),
                                Cli.run("scan", store),
                                Cli.run("delete", store, "n")))
                .allSatisfy(result ->
                        assertThat(result.err()).contains("Redis keys are stored in other buckets"))
                .map(Cli.Result::exitCode)
                .containsExactly(ExitCodes.ABSENT, ExitCodes.OK, ExitCodes.OK);
    }

    @Test
    void names_areThoseThatTheServerUses() {
        assertThat(used).hasSize(4).allMatch(ReservedBuckets::contains);
    }

    @Test
    void writes_areRefused_andChangeNothing() {
        String before = Cli.run("export", store, "--all").out();
        byte[] csv = "key,value\na,b\n".getBytes(StandardCharsets.UTF_8);
        String bucket = "\"bucket\":\"redis.keys\"";

        for (Cli.Result result :
                List.of(
                        Cli.run("put", store, "k", "v", "-b", "redis.keys"),
                        Cli.run("incr", store, "k", "-b", "redis.state"),
                        Cli.run("delete", store, "k", "-b", "redis.keys"),
                        Cli.run("delete", store, "--all", "-b", "redis.expiry"),
                        Cli.runWithInput(
                                "put k v -b redis.keys".getBytes(StandardCharsets.UTF_8),
                                "shell",
                                store),
                        Cli.run("drop", store, "redis.elements"),
                        Cli.runWithInput(
                                csv,
                                "import",
                                store,
                                "-",
                                "--format",
                                "csv",
                                "--key",
                                "key",
                                "-b",
                                "redis.keys"),
                        write("{\"op\":\"dropBucket\"," + bucket + "}"),
                        write("{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"," + bucket + "}"))) {
            assertThat(result.err()).contains("holds the server's Redis keys");
            assertThat(result.exitCode()).isIn(ExitCodes.USAGE, ExitCodes.BAD_INPUT);
        }

        assertThat(puts(Cli.run("export", store, "--all").out()))
                .isNotEmpty()
                .isEqualTo(puts(before));
    }

    @Test
    void otherBucketsAndForcedDeletes_areAllowed() {
        assertThat(Cli.run("put", store, "k", "v", "-b", "redis.mine").exitCode()).isZero();
        assertThat(Cli.run("delete", store, "k", "-b", "redis.keys", "--force").exitCode())
                .isZero();
    }

    @Test
    void writes_storeWithItsOwnKeyNamedLikeTheMarker_areAllowed() {
        Path own = temp.resolve("own");
        for (String value : List.of("grid", "longer than the magic")) {
            assertThat(Cli.run("put", own, "layout", value, "-b", "redis.state").exitCode())
                    .isZero();
        }
        assertThat(Cli.run("drop", own, "redis.state").exitCode()).isZero();
    }

    @Test
    void exportAndApply_copyTheRedisKeys() {
        Path copy = temp.resolve("copy");
        byte[] export = Cli.run("export", store, "--all").outBytes();

        assertThat(Cli.runWithInput(export, "apply", copy, "-").exitCode()).isZero();

        try (var server = LogKVServer.start(copy, ANY_PORT)) {
            assertThat(server.execute("INCR", "n")).isEqualTo(new Reply.Int(42));
        }
    }

    private Cli.Result write(String line) {
        return Cli.runWithInput(line.getBytes(StandardCharsets.UTF_8), "write", store, "-");
    }

    private static List<String> puts(String export) {
        return export.lines().filter(line -> line.contains("\"put\"")).toList();
    }
}
