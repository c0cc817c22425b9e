package dev.logkv.cluster.node;

import dev.logkv.Compression;
import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ReplyException;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes the archives of {@link ReleasedServerTest}. It uses only the public API, so that it runs
 * with the jars of a release first on the class path.
 */
final class GoldenServerMaker {
    static final int SHARDS = 2;

    private static final int PORT = 17_379;

    private GoldenServerMaker() {}

    /** Takes the release's name and the output directory. */
    public static void main(String[] args) throws IOException {
        GoldenArchive.pack(standalone(), Path.of(args[1], "server-" + args[0] + ".zip"));
        GoldenArchive.pack(node(), Path.of(args[1], "node-" + args[0] + ".zip"));
    }

    /** Returns a session once this node leads both shards. */
    static Session awaitLeadership(LogKVServer node) {
        Session session = node.session();
        for (String keyOfShard : List.of("b", "a")) {
            while (!serves(session, keyOfShard)) {
                // A request waits for an election itself, for a limited time.
            }
        }
        return session;
    }

    /** The first generation is in LZ4 tables, and the others are only in the log. */
    private static Path standalone() throws IOException {
        Path directory = Files.createTempDirectory("golden");
        ServerOptions options =
                ServerOptions.builder().port(0).compression(Compression.LZ4).build();
        try (LogKVServer server = LogKVServer.start(directory, options);
                Session session = server.session()) {
            new GoldenKeys(session, 1).write();
            server.store().compact();
            new GoldenKeys(session, 2).write();
            session.execute("SELECT", "3");
            new GoldenKeys(session, 3).write();
            session.execute("SWAPDB", "3", "7");
        }
        return directory;
    }

    /** The second generation is only in the Raft logs, as after a power loss. */
    private static Path node() throws IOException {
        Path directory = Files.createTempDirectory("golden");
        Path earlier = Files.createTempDirectory("golden");
        writeNode(directory, ServerOptions.builder().port(PORT).clusterInit(SHARDS), 1);
        for (int shard = 0; shard < SHARDS; shard++) {
            Path store = directory.resolve("shards/" + shard + "/store");
            Path copy = Files.createDirectory(earlier.resolve("" + shard));
            try (var files = Files.newDirectoryStream(store)) {
                for (Path file : files) {
                    Files.copy(file, copy.resolve(file.getFileName()));
                }
            }
        }
        writeNode(directory, ServerOptions.builder(), 2);
        for (int shard = 0; shard < SHARDS; shard++) {
            Path store = directory.resolve("shards/" + shard + "/store");
            Files.move(store, earlier.resolve("discarded-" + shard));
            Files.move(earlier.resolve("" + shard), store);
        }
        return directory;
    }

    private static void writeNode(Path directory, ServerOptions.Builder options, int generation) {
        try (LogKVServer node = LogKVServer.start(directory, options.build());
                Session session = awaitLeadership(node)) {
            new GoldenKeys(session, generation).write();
        }
    }

    private static boolean serves(Session session, String key) {
        try {
            session.execute("EXISTS", key);
            return true;
        } catch (ReplyException e) {
            if (!String.valueOf(e.getMessage()).matches("(CLUSTERDOWN|TRYAGAIN).*")) {
                throw e;
            }
            return false;
        }
    }
}
