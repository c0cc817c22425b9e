package dev.logkv.cluster.node;

import dev.logkv.Compression;
import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ReplyException;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Writes the archives of {@link ReleasedServerTest} and {@link ReleasedSearchTest}. It uses only
 * the public API, so that it runs with the jars of a release first on the class path.
 */
final class GoldenServerMaker {
    static final int SHARDS = 2;

    private static final int PORT = 17_379;

    private GoldenServerMaker() {}

    /** Takes the release's name and the output directory. */
    public static void main(String[] args) throws IOException {
        GoldenArchive.pack(standalone(), Path.of(args[1], "server-" + args[0] + ".zip"));
        GoldenArchive.pack(node(), Path.of(args[1], "node-" + args[0] + ".zip"));
        Path server = indexed(ServerOptions.builder().port(0));
        GoldenArchive.pack(server, Path.of(args[1], "search-server-" + args[0] + ".zip"));
        Path node = indexed(ServerOptions.builder().port(PORT).clusterInit(1));
        GoldenArchive.pack(node, Path.of(args[1], "search-node-" + args[0] + ".zip"));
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
                ServerOptions.builder().port(0).compression(Compression.LZ4).jsonType(true).build();
        try (LogKVServer server = LogKVServer.start(directory, options);
                Session session = server.session()) {
            write(session, 1);
            server.store().compact();
            write(session, 2);
            session.execute("SELECT", "3");
            write(session, 3);
            session.execute("SWAPDB", "3", "7");
        }
        return directory;
    }

    /**
     * The second shard comes from a split. The second generation is only in the Raft logs, as after
     * a power loss.
     */
    private static Path node() throws IOException {
        Path directory = Files.createTempDirectory("golden");
        Path earlier = Files.createTempDirectory("golden");
        writeNode(directory, ServerOptions.builder().port(PORT).clusterInit(1).zone("golden"), 1);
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

    /**
     * A server or a node with search indexes, which a cluster of several shards cannot have. The
     * first generation is in tables.
     */
    private static Path indexed(ServerOptions.Builder options) throws IOException {
        Path directory = Files.createTempDirectory("golden");
        try (LogKVServer server = LogKVServer.start(directory, options.build());
                Session session = awaitLeadership(server)) {
            await(() -> session.execute("JSON.DEL", "absent") != null);
            GoldenIndexes.create(session);
            GoldenIndexes.write(session, 0);
            session.execute("KV.COMPACT", "START");
            await(() ->
                    GoldenKeys.run(session, "KV.COMPACT", "STATUS").toString().contains("done"));
            GoldenIndexes.write(session, 1);
        }
        return directory;
    }

    private static void writeNode(Path directory, ServerOptions.Builder options, int generation) {
        try (LogKVServer node = LogKVServer.start(directory, options.jsonType(true).build());
                Session session = awaitLeadership(node)) {
            if (generation == 1) {
                awaitFormat2(session);
            }
            write(session, generation);
            if (generation == 1) {
                split(session);
            }
        }
    }

    private static void write(Session session, int generation) {
        var keys = new GoldenKeys(session, generation);
        keys.write();
        keys.writeLayout2();
        keys.writeDocuments();
    }

    /** A new cluster refuses field expiry until its leader has recorded the format. */
    private static void awaitFormat2(Session session) {
        await(() -> session.execute("HPEXPIREAT", "absent", "1", "FIELDS", "1", "field") != null);
    }

    private static void split(Session session) {
        await(() -> session.execute("CLUSTER", "SPLIT", "" + SHARDS) instanceof Reply.Nil);
    }

    /** Repeats a request for up to a minute, while it is refused or returns false. */
    private static void await(BooleanSupplier request) {
        ReplyException refusal = null;
        for (int attempt = 0; attempt < 600; attempt++) {
            try {
                if (request.getAsBoolean()) {
                    return;
                }
            } catch (ReplyException e) {
                refusal = e;
            }
            LockSupport.parkNanos(100_000_000);
        }
        throw new IllegalStateException("the node is not ready after a minute", refusal);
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
