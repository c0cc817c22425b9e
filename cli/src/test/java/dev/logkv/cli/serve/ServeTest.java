package dev.logkv.cli.serve;

import static dev.logkv.build.Needs.Capability.LUA;
import static dev.logkv.build.Needs.Capability.PROC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Needs;
import dev.logkv.cli.BitFlips;
import dev.logkv.cli.Cli;
import dev.logkv.cli.Main;
import dev.logkv.cli.Ports;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.option.PasswordSource;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code serve} command in a child JVM, because it changes the process's loggers. */
@DisabledOnOs(OS.WINDOWS) // no SIGTERM
@Tag("slow")
class ServeTest {

    @TempDir Path temp;

    private Process process;
    private BufferedReader log;
    private List<String> jvmOptions = List.of();
    private List<String> command = List.of("serve", "--no-warm-up");

    @AfterEach
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Test
    void serve_worksBesideReadersAndBackups_andStopsOnSigterm() throws Exception {
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "v");
        Cli.run("put", store, "t1", "4411.99", "-b", "trades\n");
        Path password = Files.writeString(temp.resolve("password"), "secret\n");
        start(
                store,
                "--port",
                0,
                "--http-port",
                0,
                "--sync",
                "--password-file",
                password,
                "--backup",
                temp.resolve("mistyped"),
                "--compression",
                "lz4");

        List<String> lines = logUntilReady();
        assertThat(lines)
                .allMatch(line -> line.matches("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}Z [A-Z]+ .*"))
                .anyMatch(line -> line.endsWith("mistyped does not exist yet"))
                .anyMatch(line -> line.contains("fsynced before the reply"))
                .anyMatch(line -> line.endsWith(": '' (the default bucket), trades\\n"))
                .anyMatch(line -> line.matches(".*page at http://127.0.0.1:[1-9]\\d*/, .*"));
        int port = portOf(lines.getLast());
        assertThat(
                        exchange(
                                port,
                                "GET btc\r\nAUTH secret\r\nSET btc 1\r\nSET text "
                                        + "ab".repeat(200)
                                        + "\r\n"))
                .matches("-NOAUTH.*\r\n\\+OK\r\n\\+OK\r\n\\+OK\r\n");

        assertThat(Cli.run("get", store, "k").out()).startsWith("v");
        assertThat(Cli.run("scan", store, "-b", "trades\n").out()).contains("4411.99");
        assertThat(Cli.run("stats", store).exitCode()).isZero();
        assertThat(Cli.run("put", store, "k", "w").err()).contains("write with a Redis client");
        assertThat(Cli.run("backup", store, temp.resolve("backups")).exitCode()).isZero();

        process.toHandle().destroy();
        assertThat(log.lines().toList()).last().asString().endsWith("stopped; the store is closed");
        assertThat(process.waitFor()).isZero();
        assertThat(LogKV.compressionOf(store)).isEqualTo(Compression.LZ4);

        Path restored = temp.resolve("restored");
        assertThat(Cli.run("restore", temp.resolve("backups"), restored).exitCode()).isZero();
        try (var server = LogKVServer.start(restored, ServerOptions.builder().port(0).build())) {
            assertThat(server.execute("INCR", "btc")).isEqualTo(new Reply.Int(2));
        }
    }

    @Test
    void warmUp_followsTheStart_andLeavesNoTrace() throws Exception {
        Path scratch = Files.createDirectory(temp.resolve("scratch"));
        jvmOptions = List.of("-Djava.io.tmpdir=" + scratch);
        command = List.of("serve");
        start(temp.resolve("store"), "--port", 0);

        int port = portOf(logUntilReady().getLast());

        assertThat(log.readLine()).contains("warmed up with");
        assertThat(scratch).isEmptyDirectory();
        assertThat(exchange(port, "DBSIZE\r\nINFO stats\r\n"))
                .startsWith(":0\r\n")
                .contains("total_commands_processed:1\r", "total_connections_received:1\r");
    }

    @Test
    void warmUp_withoutATemporaryDirectory_onlySaysSo() throws Exception {
        jvmOptions = List.of("-Djava.io.tmpdir=" + Files.createFile(temp.resolve("file")));
        command = List.of("serve");
        start(temp.resolve("store"), "--port", 0);

        logUntilReady();

        assertThat(log.readLine()).contains("the warm-up has ended early");
    }

    @Test
    @Needs(LUA)
    void firstLoad_answersLoading_andEndsOnShutdown() throws Exception {
        // These commands take far longer to replay than the test takes to stop them.
        Files.writeString(
                temp.resolve("appendonly.aof"),
                "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n".repeat(2_000_000));
        int port = Ports.free();
        start(
                "--as-redis-server",
                "--port",
                port,
                "--bind",
                "127.0.0.1",
                "--dir",
                temp,
                "--appendonly",
                "yes");
        logUntil("loading the data");

        assertThat(exchange(port, "PING\r\n")).startsWith("-LOADING");
        try (var client = new RespClient(new InetSocketAddress("127.0.0.1", port))) {
            client.send("SHUTDOWN").flush();
            assertThat(process.waitFor()).isZero();
        }

        assertThat(temp.toFile().list()).containsExactly("appendonly.aof");
    }

    @Test
    @Needs(LUA)
    void firstStart_thatFailsWithAnOpenStore_leavesNoFile() throws Exception {
        start("--as-redis-server", "--port", Ports.free(), "--dir", temp, "--unixsocket no/r.sock");

        assertThat(log.lines().toList()).anyMatch(line -> line.contains("r.sock"));
        assertThat(process.waitFor()).isNotZero();
        assertThat(temp).isEmptyDirectory();
    }

    @Test
    @Needs({LUA, PROC})
    void asRedisServer_hidesItsArgumentsFromTheProcessList() throws Exception {
        int port = Ports.free();
        start("--as-redis-server", "--port", port, "--dir", temp, "--requirepass", "hunter2");
        logUntilReady();

        assertThat(Files.readString(Path.of("/proc/" + process.pid() + "/cmdline")))
                .contains("--as-redis-server")
                .doesNotContain("hunter2");
        assertThat(exchange(port, "AUTH hunter2\r\n")).isEqualTo("+OK\r\n");
    }

    @Test
    @Needs(LUA)
    void asRedisServer_takesUserLines_andSigtermUndoesARunawayScript() throws Exception {
        Path file =
                Files.writeString(
                        temp.resolve("redis.conf"),
                        """
                        bind 127.0.0.1
                        lua-time-limit 1
                        requirepass hunter2
                        user default on >hunter2 sanitize-payload ~* &* +@all
                        user app on ">hunter2 too" ~k +@all (+get ~other)
                        """);
        int port = Ports.free();
        start("--as-redis-server", file, "--port", port, "--dir", temp);
        assertThat(logUntilReady()).noneMatch(line -> line.contains("hunter2"));

        try (var client = new RespClient(new InetSocketAddress("127.0.0.1", port))) {
            assertThat(client.run("PING")).startsWith("-NOAUTH");
            assertThat(client.run("AUTH hunter2")).isEqualTo("+OK");
            assertThat(client.run("CONFIG GET lua-time-limit")).isEqualTo("[lua-time-limit, 1]");
            assertThat(client.call("AUTH", "app", "hunter2 too")).isEqualTo("+OK");
            assertThat(client.run("SET other 1")).startsWith("-NOPERM");
            client.send("EVAL", "redis.call('set', 'k', 1) while true do end", 0).flush();
            assertThat(logUntil("is still running").getLast()).contains("SCRIPT KILL");

            process.toHandle().destroy();

            assertThat(client.read()).contains("the server is stopping; it had no effects");
            assertThat(process.waitFor()).isZero();
        }
    }

    @Test
    void serve_onAPortInUse_createsNoStore() throws Exception {
        try (var used = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            start(temp.resolve("store"), "--port", 0, "--http-port", used.getLocalPort());

            assertThat(log.lines().toList())
                    .last()
                    .asString()
                    .contains("cannot listen on 127.0.0.1:" + used.getLocalPort(), "--http-port");
            assertThat(process.waitFor()).isEqualTo(ExitCodes.UNUSABLE);
            assertThat(temp.resolve("store")).doesNotExist();
        }
    }

    @Test
    void serve_withOtherDataInAReservedBucket_namesIt() throws Exception {
        Cli.run("put", temp, "k", "v", "-b", "redis.keys");
        start(temp, "--port", 0);

        assertThat(log.lines().toList()).last().asString().contains("'redis.keys' holds data");
        assertThat(process.waitFor()).isEqualTo(ExitCodes.UNUSABLE);
    }

    @Test
    void serve_storeOfAClusterNode_isRefused() throws Exception {
        Path replica = NodeLayout.store(temp, 0);
        LogKV.open(replica).close();
        Files.createFile(temp.resolve("999999999999.manifest"));
        start(replica, "--port", 0);

        assertThat(log.readLine()).contains("only the cluster may change it");
        assertThat(process.waitFor()).isEqualTo(ExitCodes.UNUSABLE);
    }

    @Test
    void serve_withACorruptDefaultBucket_servesTheOtherKeys() throws Exception {
        try (LogKV db = LogKV.open(temp)) {
            for (int i = 1_000; i < 2_000; i++) {
                db.put(("k" + i).getBytes(StandardCharsets.UTF_8), new byte[100]);
            }
            db.compact();
        }
        try (var tables = Files.newDirectoryStream(temp, "*.table")) {
            BitFlips.flip(tables.iterator().next(), 100);
        }
        start(temp, "--port", 0);

        int port = portOf(logUntilReady().getLast());
        assertThat(exchange(port, "KV.GET '' k1000\r\nINCR n\r\n")).matches("-CORRUPT.*\r\n:1\r\n");
    }

    @Test
    void join_asAUserWithoutItsOwnPasswordFile_sendsTheNodesPassword() throws Exception {
        Path password = Files.writeString(temp.resolve("password"), "secret\n");
        ServerOptions options = ServerOptions.builder().port(0).password("secret").build();
        try (LogKV db = LogKV.inMemory();
                LogKVServer standalone = LogKVServer.start(db, options)) {
            start(
                    temp.resolve("node"),
                    "--port=" + Ports.free(),
                    "--raft-port=" + Ports.free(),
                    "--password-file=" + password,
                    "--join=127.0.0.1:" + standalone.address().getPort(),
                    "--join-user=default");

            assertThat(log.lines().toList()).last().asString().contains("must be a node");
        }
    }

    private List<String> logUntilReady() throws IOException {
        return logUntil(" ready"); // not "already in use"
    }

    private List<String> logUntil(String text) throws IOException {
        List<String> lines = new ArrayList<>();
        do {
            lines.add(log.readLine());
            assertThat(lines).as("the log of a running server").doesNotContainNull();
        } while (!lines.getLast().contains(text));
        return lines;
    }

    private static int portOf(String readyLine) {
        return Integer.parseInt(readyLine.replaceAll(".*127.0.0.1:(\\d+) .*", "$1"));
    }

    private void start(Object... arguments) throws IOException {
        String[] words =
                Stream.concat(command.stream(), Stream.of(arguments).map(String::valueOf))
                        .toArray(String[]::new);
        var builder =
                new ProcessBuilder(
                        ChildJvm.command(
                                System.getProperty("java.class.path"),
                                Main.class,
                                jvmOptions,
                                words));
        builder.environment().remove(PasswordSource.VARIABLE);
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        process = builder.redirectErrorStream(true).start();
        log = process.inputReader(StandardCharsets.UTF_8);
    }

    private static String exchange(int port, String requests) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
