package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.build.GoldenArchive;
import dev.logkv.build.Releases;
import dev.logkv.cluster.base.Identity;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.Session;
import dev.logkv.server.spi.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build serves the directories that a standalone server and a node of each release
 * left. {@link GoldenServerMaker} wrote them, with that release's jars.
 */
@Tag("slow")
@Tag("portable")
@ParameterizedClass
@MethodSource("serverArchives")
class ReleasedServerTest {
    private static final Pattern BEFORE_DOCUMENTS =
            Pattern.compile("b4c48763|65c3ded7|045537da|0cce96be|a282c24d|d4c5aac3|06988ace");

    @Parameter String serverArchive;

    @TempDir Path directory;

    static List<String> serverArchives() throws IOException {
        return Releases.goldenFiles("server");
    }

    @Test
    void standalone_hasEveryValue_alsoAfterACompaction() throws IOException {
        GoldenArchive.unpack(serverArchive, directory);
        assertThat(LogKV.compressionOf(directory)).isEqualTo(Compression.LZ4);

        try (var server = LogKVServer.start(directory, ServerOptions.builder().port(0).build())) {
            assertDatabases(server);
            server.store().compact();
            assertDatabases(server);
        }
    }

    @Test
    void node_appliesItsRaftLogs_hasEveryValue_andAcceptsWrites() throws IOException {
        GoldenArchive.unpack(nodeArchive(), directory);
        moveToFreePorts(directory);

        try (var node = LogKVServer.start(directory, ServerOptions.defaults());
                Session session = GoldenServerMaker.awaitLeadership(node)) {
            assertHolds(session, 1, 2);
            assertThat(GoldenKeys.run(session, "INCR", "generations")).containsExactly("3");
        }
    }

    @Test
    void node_hasItsSecondGenerationOnlyInItsRaftLogs() throws IOException {
        GoldenArchive.unpack(nodeArchive(), directory);
        var buckets = new ArrayList<String>();
        for (int shard = 0; shard < GoldenServerMaker.SHARDS; shard++) {
            try (LogKV store = LogKV.open(directory.resolve("shards/" + shard + "/store"))) {
                buckets.addAll(store.bucketNames());
            }
        }
        assertThat(buckets).contains("bucket.1").doesNotContain("bucket.2");
    }

    private void assertDatabases(LogKVServer server) {
        try (Session session = server.session()) {
            assertHolds(session, 1, 2);
            session.execute("SELECT", "3");
            assertThat(GoldenKeys.run(session, "KEYS", "*")).isEmpty();
            session.execute("SELECT", "7");
            assertHolds(session, 3);
        }
    }

    private void assertHolds(Session session, int... generations) {
        var keys = new ArrayList<>(List.of("generations"));
        for (int generation : generations) {
            keys.addAll(new GoldenKeys(session, generation).check());
            if (!serverArchive.equals("server-b4c48763.zip")) {
                keys.addAll(new GoldenKeys(session, generation).checkLayout2());
            }
            if (!BEFORE_DOCUMENTS.matcher(serverArchive).find()) {
                keys.addAll(new GoldenKeys(session, generation).checkDocuments());
            }
        }
        assertThat(GoldenKeys.run(session, "KEYS", "*")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(GoldenKeys.run(session, "DBSIZE")).containsExactly("" + keys.size());
        assertThat(GoldenKeys.run(session, "GET", "generations"))
                .containsExactly("" + generations.length);
    }

    private String nodeArchive() {
        return serverArchive.replace("server-", "node-");
    }

    /** The recorded ports may be in use here. */
    static void moveToFreePorts(Path directory) throws IOException {
        var address = new NodeAddress("127.0.0.1", freePort(directory), freePort(directory));
        Identity recorded = NodeDirectory.identity(directory);
        try (var files = new NodeDirectory(directory)) {
            files.becomeMember(
                    new Identity(recorded.cluster(), recorded.id(), address), files.placement());
        }
    }

    private static int freePort(Path directory) {
        return new TestNode(directory).address.raftPort();
    }
}
