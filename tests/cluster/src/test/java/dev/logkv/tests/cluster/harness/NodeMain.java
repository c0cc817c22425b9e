package dev.logkv.tests.cluster.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.Compression;
import dev.logkv.build.ColdStore;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The main class of a node. The arguments are its directory and settings as {@code name=value}.
 * Each line of standard input sets the clock's offset in milliseconds; at its end, the parent has
 * died and the JVM halts. SIGTERM closes the server.
 */
public final class NodeMain {
    /** Ratis logs only changes of roles and failures; the rest would slow the node down. */
    @SuppressWarnings("unused") // a logger that is not referenced forgets its level
    private static final List<Logger> LOGGERS =
            List.of(
                    logger("org.apache.ratis", Level.SEVERE),
                    logger("org.apache.ratis.server.raftlog", Level.WARNING),
                    logger("org.apache.ratis.server.RaftServer$Division", Level.INFO));

    private static volatile long clockOffsetMillis;

    private NodeMain() {}

    public static void main(String[] arguments) {
        Thread.ofPlatform()
                .daemon()
                .name("parent")
                .start(() -> haltAfterInput(NodeMain::setClockOffset));
        int exitCode = 0;
        try {
            serve(arguments);
        } catch (RuntimeException | Error e) {
            e.printStackTrace();
            exitCode = 1;
        }
        System.exit(exitCode);
    }

    /** Consumes standard input, and halts the JVM at its end. */
    public static void haltAfterInput(Consumer<String> lines) {
        try {
            new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(lines);
        } finally {
            Runtime.getRuntime().halt(2);
        }
    }

    private static void serve(String[] arguments) {
        ServerOptions.Builder options = ServerOptions.builder().shardThreads(2);
        options.clock(() -> Instant.now().plusMillis(clockOffsetMillis));
        for (int i = 1; i < arguments.length; i++) {
            String[] setting = arguments[i].split("=", 2);
            configure(options, setting[0], setting[1]);
        }
        if (ColdStore.SHARE > 0) {
            SeededBug.installProvider();
        }
        LogKVServer server = LogKVServer.start(Path.of(arguments[0]), options.build());
        Runtime.getRuntime().addShutdownHook(new Thread(server::close));
        server.awaitClose();
    }

    private static void configure(ServerOptions.Builder options, String name, String value) {
        String[] parts = value.split(",");
        switch (name) {
            case "bind" -> options.bind(InetAddress.ofLiteral(value));
            case "port" -> options.port(Integer.parseInt(value));
            case "raftPort" -> options.raftPort(Integer.parseInt(value));
            case "httpPort" -> options.httpPort(Integer.parseInt(value));
            case "init" -> options.clusterInit(Integer.parseInt(value));
            case "join" -> options.join(parts[0], Integer.parseInt(parts[1]));
            case "peers" -> // SHARDS,HOST:PORT,...
                    options.clusterPeers(
                            List.of(parts).subList(1, parts.length), Integer.parseInt(parts[0]));
            case "advertise" -> options.advertise(value);
            case "zone" -> options.zone(value);
            case "repairAfter" -> options.repairAfter(Duration.parse(value));
            case "electionTimeout" -> options.electionTimeout(Duration.parse(value));
            case "recover" -> options.clusterRecover(value);
            case "password" -> options.password(value);
            case "scripts" -> options.scripts(Boolean.parseBoolean(value));
            case "jsonType" -> options.jsonType(Boolean.parseBoolean(value));
            case "sentinelName" -> options.sentinelName(value);
            case "notify" -> options.notifyKeyspaceEvents(value);
            case "localKeyspaceEvents" -> options.localKeyspaceEvents(Boolean.parseBoolean(value));
            case "memoryBytes" -> options.memoryBytes(Long.parseLong(value));
            case "compression" -> options.compression(Compression.valueOf(value));
            case "cache" ->
                    options.diskBytesMax(Long.parseLong(value)).evictionPolicy("allkeys-lru");
            case "clusterTls" ->
                    options.clusterTls(Path.of(parts[0]), Path.of(parts[1]), Path.of(parts[2]));
            case "clockOffset" -> setClockOffset(value);
            case "bug" -> SeededBug.valueOf(value).install();
            default -> throw new IllegalArgumentException("unknown setting " + name);
        }
    }

    private static Logger logger(String name, Level level) {
        Logger logger = Logger.getLogger(name);
        logger.setLevel(level);
        return logger;
    }

    private static void setClockOffset(String millis) {
        clockOffsetMillis = Long.parseLong(millis);
    }
}
