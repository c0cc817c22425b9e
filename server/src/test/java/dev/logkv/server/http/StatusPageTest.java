package dev.logkv.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files and the data of the status page. {@link BrowserTest} tests its scripts. */
@Tag("slow")
@Tag("portable")
class StatusPageTest {
    @RegisterExtension final TestServer server = new TestServer(options -> options.httpPort(0));

    @Test
    void status_afterUnsupportedCommands_hasTheLatestNamesAsText() throws IOException {
        for (int i = 0; i < 100; i++) {
            server.run(i + "x".repeat(1000));
        }
        List.of("BF.ADD secret", "bf.add secret", "CLIENT Nosuch secret", "<b>\u0001")
                .forEach(server::run);

        var listed = status(server.server()).getAsJsonArray("unsupported_commands");
        assertThat(listed).hasSize(64);
        assertThat(listed.toString())
                .containsSubsequence("<b>\\\\x01", "client|nosuch", "\"bf.add\",\"calls\":2")
                .doesNotContain("secret", "x".repeat(49));

        server.run("CONFIG RESETSTAT");
        assertThat(status(server.server()).getAsJsonArray("unsupported_commands")).isEmpty();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void monitoring_whileTheDirectoryIsMoved_stillAnswers(@TempDir Path parent) throws IOException {
        Path data = parent.resolve("data");
        try (var moved =
                        LogKVServer.start(
                                data, ServerOptions.builder().port(0).httpPort(0).build());
                var client = new RespClient(moved.address())) {
            Path elsewhere = Files.move(data, parent.resolve("elsewhere"));

            assertThat(
                            client.runUntil(
                                    "INFO", reply -> reply.contains("aof_last_write_status:err")))
                    .contains("# Store");
            assertThat(Http.get(moved, "/health")).startsWith("HTTP/1.1 503");
            assertThat(status(moved).get("problems").toString()).contains("was moved");
            Files.move(elsewhere, data);
        }
    }

    @Test
    void page_andEverythingThatItLoads_areServedFromRelativeAddresses() throws IOException {
        String page = Http.get(server.server(), "/");
        assertThat(page)
                .contains("text/html", "content-security-policy: default-src 'none'", "nosniff");

        var paths = new ArrayDeque<>(matches(page, "(?:src|href)=\"(?!metrics)(.*?)\""));
        assertThat(paths).contains("assets/uplot.js", "assets/status.js");
        while (!paths.isEmpty()) {
            String path = paths.remove();
            String file = Http.get(server.server(), "/" + path);
            assertThat(file).as(path).startsWith("HTTP/1.1 200");
            matches(file, "from '\\./(.*?)'").forEach(name -> paths.add("assets/" + name));
        }
    }

    @Test
    void status_ofAWorkingServer_isHealthyAndCountsAllDatabases() throws IOException {
        List.of("MSET a 1 b 2", "SELECT 3", "SET c 3").forEach(server::run);
        server.block("BLPOP list 0");

        JsonObject status = status(server.server());

        assertThat(status.get("verdict").getAsString()).isEqualTo("healthy");
        assertThat(status.get("server").toString())
                .contains(
                        "\"keys\":3,\"clients\":2,\"blocked_clients\":1,",
                        "\"compression_ratio\":0.0,");
        assertThat(status.has("cluster")).isFalse();
    }

    @Test
    void status_afterAManualCompaction_hasItsResult() throws IOException {
        assertThat(status(server.server()).has("compaction")).isFalse();
        server.run("KV.COMPACT START BUCKET \u0001");
        server.client().runUntil("KV.COMPACT STATUS", reply -> reply.contains("failed"));

        assertThat(status(server.server()).toString())
                .contains("\"reclaimable_bytes\":0,")
                .contains("\"state\":\"failed\",\"scope\":\"bucket '\\\\x01'\"");
        assertThat(Http.get(server.server(), "/metrics")).contains("logkv_disk_reclaimable_bytes{");
    }

    @Test
    void range_selectsTheResolution() throws IOException {
        assertThat(Http.get(server.server(), "/status.json?range=day"))
                .contains("\"seconds\":86400,\"step_seconds\":240,");
        assertThat(Http.get(server.server(), "/status.json?range=week"))
                .startsWith("HTTP/1.1 400")
                .contains("range=minutes, range=hour, range=day");
    }

    @Test
    void slowCommands_areEscaped_andHaveNoSecrets() throws IOException {
        server.run("CONFIG SET slowlog-log-slower-than 0");
        server.run("AUTH hunter2");
        server.run("HELLO 2 AUTH default hunter2");
        server.server().execute("MSET", "<b>gr\u00fcn", "a b", "", "\u202e\n\"\\");
        server.server().execute(Text.bytes("GET"), new byte[] {0, (byte) 0xe2, 'a', (byte) 0xc3});
        server.server()
                .execute(Text.bytes("ECHO"), Text.bytes("\u00ff".repeat(4) + Text.utf8("\u00fc")));

        JsonObject status = status(server.server());
        while (!status.toString().contains("ECHO")) {
            status = status(server.server()); // the slow log is copied periodically
        }

        assertThat(status.toString()).doesNotContain("hunter2");
        assertThat(status.getAsJsonArray("slow_commands"))
                .map(entry -> entry.getAsJsonObject().get("command").getAsString())
                .containsSubsequence(
                        "ECHO \"\\xff\\xff\\xff\\xff\\xc3\\xbc\"",
                        "GET \"\\x00\\xe2a\\xc3\"",
                        "MSET <b>gr\u00fcn \"a b\" \"\" \"\\xe2\\x80\\xae\\n\\\"\\\\\"",
                        "AUTH (redacted)");
    }

    @Test
    void status_ofANode_namesWhatIsDown() throws IOException {
        var cluster = new FakeCluster(2);
        try (LogKVServer node =
                cluster.serve(ServerOptions.builder().port(0).httpPort(0).build())) {
            node.execute("SET", "a", "1");
            node.execute("SET", "b", "1");
            assertThat(status(node).toString()).contains("\"healthy\"", "\"keys\":2,");

            cluster.setTopology(Outage.of(cluster.topology(), FakeCluster.THIRD));
            JsonObject status = status(node);
            assertThat(status.get("verdict").getAsString()).isEqualTo("degraded");
            assertThat(status.getAsJsonArray("warnings"))
                    .map(JsonElement::getAsString)
                    .containsExactly(
                            "node 127.0.0.1:7002 is unreachable (start it or remove it)",
                            "shards 0, 1 have fewer than three working replicas, so one more failure interrupts service");
            assertThat(status.get("cluster").toString())
                    .contains("\"role\":\"down\",\"current\":false,\"lag\":12,");

            cluster.setLeader(1, null);
            assertThat(status(node).toString())
                    .contains("\"unhealthy\",\"problems\":[\"no leader for shard 1\"]");
        }
    }

    @Test
    @Timeout(60)
    void status_whileOneShardOfAPipelineWaitsForTheDisk_namesTheCause() throws IOException {
        var cluster = new FakeCluster(2);
        try (LogKVServer node = cluster.serve(ServerOptions.builder().port(0).httpPort(0).build());
                var client = new RespClient(node.address())) {
            client.run("SET a 1");
            cluster.replica(1).holdReads();
            client.send("GET", "b").send("GET", "a").flush();

            JsonObject status = status(node);
            while (!status.get("warnings").toString().contains("disk reads held up requests")) {
                status = status(node);
            }

            assertThat(status.get("verdict").getAsString()).isEqualTo("degraded");
            assertThat(Http.get(node, "/metrics")).containsPattern("cause=\"disk\"} [1-9]");
            cluster.replica(1).releaseReads();
        }
    }

    private static JsonObject status(LogKVServer server) throws IOException {
        String body = Http.get(server, "/status.json").split("\r\n\r\n", 2)[1];
        return JsonParser.parseString(body).getAsJsonObject();
    }

    private static List<String> matches(String text, String regex) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
