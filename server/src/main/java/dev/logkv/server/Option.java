package dev.logkv.server;

import dev.logkv.Compression;
import dev.logkv.Durability;
import dev.logkv.Options;
import dev.logkv.server.acl.User;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.client.Login;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.control.Backups;
import dev.logkv.server.keyspace.EvictionPolicy;
import dev.logkv.server.lane.ShardThreads;
import dev.logkv.server.load.SnapshotFile;
import dev.logkv.server.net.SocketThreads;
import dev.logkv.server.net.Tls;
import dev.logkv.server.net.TlsFiles;
import dev.logkv.server.net.UnixSocket;
import dev.logkv.server.node.NotificationClasses;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.InterpreterProvider;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Topology;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server option. Each constant defines one option, with its default, its valid range and its name
 * in {@code CONFIG GET}, where it has them. {@link ServerOptions.Builder} sets options, and the
 * server reads them from {@link Values}. An option without a default is null unless it is set.
 */
final class Option<T> {
    static final int PORT_MAX = 65_535;

    private static final List<Option<?>> ALL = new ArrayList<>();
    private static final NodeSettings.Policy POLICY = NodeSettings.Policy.DEFAULT;

    // Ports. A node of a cluster has other defaults for its address and port.
    static final Option<List<InetAddress>> BIND =
            new Option<List<InetAddress>>()
                    .shownAs(
                            "bind",
                            Option::join,
                            InetAddress.getLoopbackAddress().getHostAddress());
    static final Option<Integer> PORT = integer("port", 0, PORT_MAX);
    static final Option<UnixSocket> UNIX_SOCKET =
            new Option<UnixSocket>()
                    .shownAs("unixsocket", socket -> socket.file().toString(), "")
                    .shownAs("unixsocketperm", socket -> Integer.toOctalString(socket.mode()), "0");
    static final Option<Integer> KEEP_ALIVE_SECONDS =
            integer("the TCP keepalive in seconds", 0, Clients.KEEP_ALIVE_SECONDS_MAX)
                    .orElse(Clients.KEEP_ALIVE_SECONDS_DEFAULT);
    static final Option<Integer> HTTP_PORT = integer("httpPort", 0, PORT_MAX);
    static final Option<Set<String>> HTTP_HOSTS = of(Set.of());
    static final Option<Tls> TLS = new Option<>();

    // Clients and their commands.
    static final Option<String> PASSWORD = new Option<>();
    static final Option<Boolean> ALLOW_NO_PASSWORD = of(false);
    static final Option<Path> ACL_FILE = new Option<>();
    static final Option<List<User>> USERS = of(List.of());
    static final Option<Integer> CLIENTS_MAX =
            integer("clientsMax", 1, Integer.MAX_VALUE).orElse(16_384);
    static final Option<Integer> IO_THREADS =
            integer("ioThreads", 1, SocketThreads.COUNT_MAX).orElse(1);
    static final Option<Integer> SHARD_THREADS =
            integer("shardThreads", 0, ShardThreads.COUNT_MAX).orElse(0);
    static final Option<Long> MEMORY_BYTES =
            bytes("memoryBytes", 4 << 20, Long.MAX_VALUE).orElse(Runtime.getRuntime().maxMemory());
    static final Option<Long> ROUND_NANOS_MAX = of(TimeUnit.MILLISECONDS.toNanos(10));
    static final Option<InstantSource> CLOCK = of(InstantSource.system());
    static final Option<NotificationClasses> NOTIFICATIONS = of(NotificationClasses.NONE);
    static final Option<Boolean> SHUTDOWN_COMMAND = of(false);

    // Stores. If COMPRESSION is not set, each store keeps its existing compression. A cluster node
    // divides DISK_BYTES_MAX among its shards.
    static final Option<Durability> DURABILITY = of(Durability.BUFFERED);
    static final Option<Compression> COMPRESSION = new Option<>();
    static final Option<Long> SCRUB_BYTES_PER_SECOND = of(Options.defaults().scrubBytesPerSecond());
    static final Option<Long> DISK_BYTES_MAX = of(0L);
    static final Option<EvictionPolicy> EVICTION_POLICY = of(EvictionPolicy.NOEVICTION);
    static final Option<Backups.Target> BACKUP = new Option<>();
    static final Option<Consumer<Path>> RESTORE = new Option<>();

    static final Option<SnapshotFile> SNAPSHOT_FILE = new Option<>();
    static final Option<Map<String, String>> SNAPSHOT_SETTINGS = of(Map.of());
    static final Option<Boolean> JSON_TYPE = of(true);

    // Scripts.
    static final Option<Boolean> SCRIPTS = of(true);
    static final Option<InterpreterProvider> INTERPRETER = of(Option::fromClassPath);
    static final Option<Duration> SCRIPT_TIME_MAX = of(Duration.ofSeconds(5));

    /**
     * The memory limit for scripts. It is capped at 2 GiB, because a Lua table could otherwise
     * reach its maximum size. The resulting Lua error would crash the JVM if it arose in a library
     * function that is written in Java.
     */
    static final Option<Long> SCRIPT_BYTES_MAX =
            bytes("scriptBytesMax", 1 << 20, 2L << 30).orElse(128L << 20);

    // A node of a cluster; see ClusterOptions.
    static final Option<Integer> SHARDS = integer("shards", 0, Topology.SHARDS_MAX);
    static final Option<List<NodeName>> PEERS = of(List.of());
    static final Option<Integer> PEER_SHARDS = integer("shards", 1, Topology.SHARDS_MAX).orElse(1);
    static final Option<String> LOST_CLUSTER = new Option<>();
    static final Option<Endpoint> MEMBER = new Option<>();
    static final Option<Login> JOIN_LOGIN = new Option<>();
    static final Option<Integer> RAFT_PORT = integer("raftPort", 1, PORT_MAX);
    static final Option<NodeName> ADVERTISED = new Option<>();
    static final Option<String> ZONE = word("zone").orElse(POLICY.zone());
    static final Option<String> SENTINEL_NAME = word("Sentinel name");
    static final Option<Boolean> LOCAL_EVENTS = of(true);
    static final Option<Boolean> STALE_READS = of(false);
    static final Option<Duration> ELECTION_TIMEOUT =
            Option.<Duration>ranged(
                            "the election timeout in milliseconds", Duration::toMillis, 200, 60_000)
                    .orElse(POLICY.electionTimeout());
    static final Option<Duration> REPAIR_AFTER =
            Option.<Duration>ranged(
                            "the time before a repair in seconds",
                            Duration::toSeconds,
                            5,
                            Integer.MAX_VALUE)
                    .orElse(POLICY.repairAfter());
    static final Option<TlsFiles> CLUSTER_TLS = new Option<>();

    private final Map<String, Function<Values, String>> parameters = new HashMap<>();
    private Consumer<T> check = _ -> {};
    private @Nullable T fallback;

    /**
     * The options that have been set. Immutable. It deliberately has no {@code toString}, which
     * would reveal passwords.
     */
    static final class Values {
        static final Values NONE = new Values(Map.of());

        private final Map<Option<?>, Object> given;

        private Values(Map<Option<?>, Object> given) {
            this.given = given;
        }

        /**
         * Returns a copy with one option set.
         *
         * @throws IllegalArgumentException if the option does not allow the value
         */
        <T> Values with(Option<T> option, T value) {
            option.check.accept(Objects.requireNonNull(value));
            var changed = new HashMap<>(given);
            changed.put(option, value);
            return new Values(changed);
        }

        /** Returns the value of an option, which must be set or have a default. */
        <T> T get(Option<T> option) {
            return Objects.requireNonNull(find(option));
        }

        @SuppressWarnings("unchecked") // 'with' admits only the option's type
        <T> @Nullable T find(Option<T> option) {
            return given.containsKey(option) ? (T) given.get(option) : option.fallback;
        }

        /**
         * Returns the names and values that {@code CONFIG GET} shows for these options, in a map
         * that the caller may change.
         */
        Map<String, String> parameters() {
            var all = new TreeMap<String, String>();
            for (Option<?> option : ALL) {
                option.parameters.forEach((name, text) -> all.put(name, text.apply(this)));
            }
            return all;
        }
    }

    private Option() {
        ALL.add(this);
    }

    private static <T> Option<T> of(T fallback) {
        return new Option<T>().orElse(fallback);
    }

    private static Option<Integer> integer(String subject, int min, int max) {
        return ranged(subject, Integer::longValue, min, max);
    }

    private static Option<Long> bytes(String subject, long min, long max) {
        return ranged(subject, Long::longValue, min, max);
    }

    private static <T> Option<T> ranged(
            String subject, ToLongFunction<T> measure, long min, long max) {
        var option = new Option<T>();
        option.check =
                value -> {
                    long number = measure.applyAsLong(value);
                    if (number < min || number > max) {
                        throw new IllegalArgumentException(
                                String.format(
                                        Locale.ROOT,
                                        "%s is %,d; must be between %,d and %,d",
                                        subject,
                                        number,
                                        min,
                                        max));
                    }
                };
        return option;
    }

    private static Option<String> word(String subject) {
        var option = new Option<String>();
        option.check =
                name -> {
                    if (!name.matches("[\\w.-]{1,64}")) {
                        throw new IllegalArgumentException(
                                "the %s is '%s'; must be 1 to 64 letters, digits, hyphens, dots or underscores"
                                        .formatted(subject, name));
                    }
                };
        return option;
    }

    /** Creates an interpreter with the provider on the class path, which loads native code. */
    private static Interpreter fromClassPath(Interpreter.Limits limits) {
        return ServiceLoader.load(InterpreterProvider.class)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "scripts need dev.logkv:logkv-lua and its dependencies on the class path"))
                .create(limits);
    }

    private static String join(List<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(" "));
    }

    private Option<T> orElse(T value) {
        fallback = value;
        return this;
    }

    /** Adds a parameter that {@code CONFIG GET} shows and {@code CONFIG SET} cannot change. */
    private Option<T> shownAs(String name, Function<T, String> text, String ifAbsent) {
        parameters.put(
                name, values -> Optional.ofNullable(values.find(this)).map(text).orElse(ifAbsent));
        return this;
    }
}
