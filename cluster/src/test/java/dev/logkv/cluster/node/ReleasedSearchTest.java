package dev.logkv.cluster.node;

import dev.logkv.build.GoldenArchive;
import dev.logkv.build.Releases;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that this build searches and maintains the {@link GoldenIndexes} of each release. */
@Tag("slow")
@Tag("portable")
class ReleasedSearchTest {
    @TempDir Path directory;

    static List<String> servers() throws IOException {
        return Releases.goldenFiles("search-server");
    }

    static List<String> nodes() throws IOException {
        return Releases.goldenFiles("search-node");
    }

    @ParameterizedTest
    @MethodSource("servers")
    void standalone_answersFromItsIndexes(String archive) throws IOException {
        GoldenArchive.unpack(archive, directory);
        check(ServerOptions.builder().port(0).build());
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void node_answersFromItsIndexes(String archive) throws IOException {
        GoldenArchive.unpack(archive, directory);
        ReleasedServerTest.moveToFreePorts(directory);
        check(ServerOptions.defaults());
    }

    private void check(ServerOptions options) {
        try (var server = LogKVServer.start(directory, options);
                Session session = GoldenServerMaker.awaitLeadership(server)) {
            GoldenIndexes.check(session);
        }
    }
}
