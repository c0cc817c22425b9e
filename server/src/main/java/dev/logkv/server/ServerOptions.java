package dev.logkv.server;

import dev.logkv.Backup;
import dev.logkv.Compression;
import dev.logkv.ContinuousBackup;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.server.acl.AclFile;
import dev.logkv.server.acl.User;
import dev.logkv.server.acl.UserSource;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.client.Login;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.control.Backups;
import dev.logkv.server.keyspace.EvictionPolicy;
import dev.logkv.server.load.EmptyStart;
import dev.logkv.server.load.SnapshotFile;
import dev.logkv.server.net.Tls;
import dev.logkv.server.net.TlsFiles;
import dev.logkv.server.net.UnixSocket;
import dev.logkv.server.node.DiskBound;
import dev.logkv.server.node.NotificationClasses;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.InterpreterProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link LogKVServer}. Immutable and thread-safe. */
public final class ServerOptions {
    /** The smallest disk limit. A smaller store might lack room for a full batch of writes. */
    private static final long DISK_BYTES_MIN = 32 << 20;

    /**
     * How long a write may stall before it fails. This is much shorter than in an embedded store,
     * because a stalled write delays every client.
     */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Limits a log segment to about 1/4 of the server's memory. Three segments are in use during
     * writes, and in a small container larger segments would evict the indexes from the page cache.
     */
    private static final int SEGMENT_PART_OF_MEMORY = 4;

    private final Option.Values values;
    private final PortOptions ports;
    private final ClusterOptions cluster;
    private final Limits limits;

    private ServerOptions(Option.Values values) {
        this.values = values;
        ports = new PortOptions(values);
        cluster = ClusterOptions.of(values);
        limits =
                Limits.of(
                        get(Option.CLIENTS_MAX),
                        get(Option.MEMORY_BYTES),
                        get(Option.ROUND_NANOS_MAX),
                        get(Option.SHARD_THREADS));
        // Throws if the users are invalid, or lack a password on an exposed address.
        var _ = users().read();
        // Throws if an eviction policy is set without a disk limit.
        var _ = newDiskBound();
    }

    /** Returns the defaults: port 6379 on the loopback address, without a password. */
    public static ServerOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts with the {@linkplain #defaults defaults}. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns new store options that suit this server: memtables take at most half as much memory
     * as {@link Builder#memoryBytes}, and a stalled write fails after ten seconds. The options also
     * include the {@linkplain Builder#compression compression}, if one was set, and the settings
     * for the scrub and the disk bound.
     */
    public Options.Builder storeOptions() {
        long memoryBytes = get(Option.MEMORY_BYTES);
        long segmentBytes = Math.ceilDiv(memoryBytes / SEGMENT_PART_OF_MEMORY, 4 << 20) * (4 << 20);
        return Options.builder()
                .segmentBytes(Math.min(segmentBytes, Options.defaults().segmentBytes()))
                .memoryBudget(Math.min(memoryBytes / 2, Options.defaults().memoryBudget()))
                .compression(Objects.requireNonNullElse(find(Option.COMPRESSION), Compression.AUTO))
                .diskBytesMax(get(Option.DISK_BYTES_MAX))
                .scrubBytesPerSecond(get(Option.SCRUB_BYTES_PER_SECOND))
                .stallTimeout(STALL_TIMEOUT);
    }

    <T> T get(Option<T> option) {
        return values.get(option);
    }

    <T> @Nullable T find(Option<T> option) {
        return values.find(option);
    }

    DiskBound newDiskBound() {
        return new DiskBound(get(Option.DISK_BYTES_MAX), get(Option.EVICTION_POLICY));
    }

    /**
     * Creates a script interpreter whose memory limit is {@link Builder#scriptBytesMax} divided by
     * {@code shares}.
     */
    Interpreter createInterpreter(int shares) {
        var share =
                new Interpreter.Limits(
                        get(Option.SCRIPT_TIME_MAX),
                        get(Option.SCRIPT_BYTES_MAX) / shares,
                        limits.commandBytesMax());
        return get(Option.INTERPRETER).create(share);
    }

    ServerOptions listeningOn(InetAddress bind, int port) {
        List<InetAddress> binds =
                Stream.concat(Stream.of(bind), ports.moreBinds().stream()).toList();
        return new ServerOptions(values.with(Option.BIND, binds).with(Option.PORT, port));
    }

    PortOptions ports() {
        return ports;
    }

    InetSocketAddress address() {
        return ports.address();
    }

    ClusterOptions cluster() {
        return cluster;
    }

    UserSource users() {
        return new UserSource(
                find(Option.ACL_FILE),
                get(Option.USERS),
                Commands.NAMES,
                find(Option.PASSWORD),
                get(Option.ALLOW_NO_PASSWORD) ? null : ports.exposedAddress());
    }

    /** Returns the credentials with which a joining node logs in to a member, or null. */
    @Nullable Login joinLogin() {
        Login given = find(Option.JOIN_LOGIN);
        return given != null ? given : Login.of(null, find(Option.PASSWORD));
    }

    /** See {@link EmptyStart#fill}. Without a repository, returns false. */
    boolean fill(Path directory, String advice) {
        Backups.Target target = find(Option.BACKUP);
        return target != null
                && new EmptyStart(target.repository(), find(Option.RESTORE))
                        .fill(directory, advice);
    }

    Limits limits() {
        return limits;
    }

    /** Returns a builder that starts with these settings. */
    public Builder toBuilder() {
        var builder = new Builder();
        builder.values = values;
        return builder;
    }

    /** Collects the settings. Not thread-safe. */
    public static final class Builder {
        private Option.Values values = Option.Values.NONE;

        private Builder() {}

        /**
         * Sets the address of all ports. A non-loopback address requires a password or {@linkplain
         * #mutualTls mutual TLS}, and for a node of a cluster also {@link #clusterTls}. A node's
         * default is the address of its {@linkplain #advertise host}.
         */
        public Builder bind(InetAddress address) {
            return bind(List.of(address));
        }

        /**
         * Sets several addresses for the client and HTTP ports. The first that is not a loopback
         * address counts as the server's {@linkplain #bind(InetAddress) address}, and a cluster
         * node binds its Raft port there.
         */
        public Builder bind(List<InetAddress> addresses) {
            return set(Option.BIND, PortOptions.toBind(addresses));
        }

        /**
         * Sets the port; 0 chooses a free one, which {@link LogKVServer#address} returns. A cluster
         * node needs a fixed port, which is recorded in its directory and reused after a restart.
         */
        public Builder port(int port) {
            return set(Option.PORT, port);
        }

        /**
         * Also serves Redis clients on a Unix socket, with the same users but without TLS.
         *
         * @param mode the file's permissions, such as {@code 0600}; clients need write permission
         * @throws IllegalArgumentException if the directory is missing, or the file is no socket
         */
        public Builder unixSocket(Path file, int mode) {
            return set(Option.UNIX_SOCKET, new UnixSocket(file, mode));
        }

        /**
         * Sets Redis's {@code tcp-keepalive}: the idle seconds before a TCP keepalive probe. The
         * default is 300, and 0 disables probes.
         */
        public Builder tcpKeepAliveSeconds(int seconds) {
            return set(Option.KEEP_ALIVE_SECONDS, seconds);
        }

        /**
         * Opens a read-only HTTP port with the pages {@code /metrics} and {@code /health}. It uses
         * the same users and TLS as the Redis port.
         *
         * @param port 0 chooses a free one, which {@link LogKVServer#httpAddress} returns
         */
        public Builder httpPort(int port) {
            return set(Option.HTTP_PORT, port);
        }

        /**
         * Adds a host name, without a port, that HTTP requests may use. IP addresses and {@code
         * localhost} are always accepted; other names are refused to prevent DNS rebinding.
         */
        public Builder httpHost(String name) {
            if (!name.matches("[\\w.-]+")) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not a host name; give it without scheme and port");
            }
            var hosts = new HashSet<>(values.get(Option.HTTP_HOSTS));
            hosts.add(name.replaceFirst("\\.$", "").toLowerCase(Locale.ROOT));
            return set(Option.HTTP_HOSTS, Set.copyOf(hosts));
        }

        /**
         * Requires TLS on all ports. The PEM files may be the same. They are read now, and again
         * when they change.
         *
         * @param certificates the server's certificate, followed by its intermediate issuers
         * @param key its private key, unencrypted, in PKCS #8, PKCS #1 or SEC 1
         * @throws IllegalArgumentException if a file is malformed, or the key does not match
         * @throws java.io.UncheckedIOException if a file cannot be read
         */
        public Builder tls(Path certificates, Path key) {
            return set(Option.TLS, new Tls(certificates, key, null));
        }

        /**
         * Requires {@linkplain #tls TLS} and a client certificate. A password, if set, is required
         * as well.
         *
         * @param authorities a PEM file of certificate authorities; any certificate they have
         *     issued is accepted
         */
        public Builder mutualTls(Path certificates, Path key, Path authorities) {
            return set(Option.TLS, new Tls(certificates, key, Objects.requireNonNull(authorities)));
        }

        /**
         * Sets the number of threads for the clients' sockets and TLS, at most 128. As in Redis, it
         * includes the thread that runs the commands, so 1 means no I/O threads. The default is 1.
         */
        public Builder ioThreads(int threads) {
            return set(Option.IO_THREADS, threads);
        }

        /**
         * Sets the number of threads on which a node runs the commands of different shards in
         * parallel, at most 128. With 0, one thread runs all commands, as it always does on a
         * standalone server and with one shard. The default is 0.
         */
        public Builder shardThreads(int threads) {
            return set(Option.SHARD_THREADS, threads);
        }

        /**
         * Sets whether writes are fsynced before they are acknowledged. If not, an acknowledged
         * write survives a process crash, and is fsynced within the store's sync interval.
         */
        public Builder sync(boolean sync) {
            return set(Option.DURABILITY, sync ? Durability.SYNC : Durability.BUFFERED);
        }

        /**
         * Sets whether users without a password may connect from other machines, for a network that
         * only trusted clients reach. Each start then logs a warning. HTTP gives those users only
         * the health checks and the metrics, and a node still needs {@link #clusterTls}.
         */
        public Builder allowNoPassword(boolean allow) {
            return set(Option.ALLOW_NO_PASSWORD, allow);
        }

        /** Requires a password, which clients send as UTF-8. It must not be empty. */
        public Builder password(String password) {
            if (password.isEmpty()) {
                throw new IllegalArgumentException("the password is empty");
            }
            return set(Option.PASSWORD, password);
        }

        /**
         * Takes the users and their permissions from a file in Redis's ACL syntax. It is checked
         * now, and read at the server's start and by {@code ACL LOAD}.
         *
         * <p>A {@linkplain #password password} adds an unrestricted user {@code default}, unless
         * the file defines that user with the same password. With neither a password nor a
         * definition, the default user is disabled.
         *
         * @throws IllegalArgumentException if the file is malformed; the message names the line
         * @throws java.io.UncheckedIOException if it cannot be read
         */
        public Builder aclFile(Path file) {
            var _ = AclFile.read(file, Commands.NAMES);
            return set(Option.ACL_FILE, file);
        }

        /**
         * Defines a user of a server without an {@linkplain #aclFile ACL file}, by the rules of
         * {@code ACL SETUSER}. Only the hashes of its passwords are kept. The user {@code default}
         * remains unrestricted unless it is defined too.
         *
         * @throws IllegalArgumentException if the name or a rule is invalid
         */
        public Builder user(String name, List<String> rules) {
            List<byte[]> arguments =
                    rules.stream().map(rule -> rule.getBytes(StandardCharsets.UTF_8)).toList();
            var users = new ArrayList<>(values.get(Option.USERS));
            users.removeIf(earlier -> earlier.name().equals(name));
            users.add(User.of(name, null, arguments, Commands.NAMES));
            return set(Option.USERS, List.copyOf(users));
        }

        /** Sets the maximum number of connections; 16,384 by default. */
        public Builder clientsMax(int clients) {
            return set(Option.CLIENTS_MAX, clients);
        }

        /**
         * Sets the memory from which the limits for requests and replies are derived, in bytes. The
         * default is the whole heap, so a host program that needs much of it should set less.
         */
        public Builder memoryBytes(long bytes) {
            return set(Option.MEMORY_BYTES, bytes);
        }

        /**
         * Sets which keyspace events are published from the start, in the letters of Redis's {@code
         * notify-keyspace-events}; none by default. {@code CONFIG SET} overrides this option: on a
         * standalone server until it stops, and in a cluster permanently.
         */
        public Builder notifyKeyspaceEvents(String classes) {
            NotificationClasses parsed = NotificationClasses.parse(classes);
            if (parsed == null) {
                throw new IllegalArgumentException(
                        "the classes of events are '"
                                + classes
                                + "'; must be letters of Ag$lshzxeKEtmdn");
            }
            return set(Option.NOTIFICATIONS, parsed);
        }

        /**
         * Sets whether a node of a cluster sends keyspace events only to its own subscribers, as in
         * Redis Cluster. That is the default. If false, events reach the subscribers of all nodes.
         * Use the same value on every node.
         */
        public Builder localKeyspaceEvents(boolean local) {
            return set(Option.LOCAL_EVENTS, local);
        }

        /**
         * Sets whether a follower that reaches no leader serves reads from its own data, which may
         * be stale. By default, the follower redirects or refuses such reads. {@code CONFIG SET
         * replica-serve-stale-data} overrides this until the server stops.
         */
        public Builder replicaServeStaleData(boolean serves) {
            return set(Option.STALE_READS, serves);
        }

        /**
         * Sets whether clients may send {@code SHUTDOWN}; false by default. The command makes
         * {@link LogKVServer#awaitClose} return, and the program must then close the server.
         */
        public Builder shutdownCommand(boolean enabled) {
            return set(Option.SHUTDOWN_COMMAND, enabled);
        }

        /**
         * Sets the compression of new tables in the stores that the server opens. The default is
         * {@link Compression#AUTO}. {@link Compression#ZSTD} needs {@code logkv-zstd}. The nodes of
         * a cluster may use different compressions.
         */
        public Builder compression(Compression compression) {
            return set(Option.COMPRESSION, compression);
        }

        /**
         * Sets {@link Options.Builder#scrubBytesPerSecond} for each store that the server opens.
         */
        public Builder scrubBytesPerSecond(long bytes) {
            var _ =
                    Options.builder()
                            .scrubBytesPerSecond(bytes)
                            .build(); // throws if the value is out of range
            return set(Option.SCRUB_BYTES_PER_SECOND, bytes);
        }

        /**
         * Bounds the size of the server's directory, of which live data may take about half. When
         * live data exceeds that share, the {@link #evictionPolicy} applies. The default is 0, for
         * no bound. The minimum is 32 MiB, or 256 MiB for each shard of a cluster.
         */
        public Builder diskBytesMax(long bytes) {
            if (bytes != 0 && bytes < DISK_BYTES_MIN) {
                throw new IllegalArgumentException(
                        String.format(
                                Locale.ROOT,
                                "the disk limit is %,d bytes; must be 0 (none) or at least %d MiB",
                                bytes,
                                DISK_BYTES_MIN >> 20));
            }
            return set(Option.DISK_BYTES_MAX, bytes);
        }

        /**
         * Sets which Redis keys are deleted to stay within {@link #diskBytesMax}, by the name of
         * Redis's {@code maxmemory-policy}: {@code allkeys-lru}, {@code volatile-lru}, {@code
         * allkeys-random}, {@code volatile-random} or {@code volatile-ttl}. The default is {@code
         * noeviction}, which refuses writes instead.
         */
        public Builder evictionPolicy(String name) {
            return set(Option.EVICTION_POLICY, EvictionPolicy.parse(name));
        }

        /**
         * Backs up the store {@linkplain Backup#start continuously}. In a cluster, each shard's
         * backup runs on one of its replicas, so give every node the same repository.
         *
         * <p>A server or a new cluster that is {@linkplain LogKVServer#start(Path, ServerOptions)
         * started on a directory} without data fails if the repository has backups, or cannot be
         * read; see {@link #restoreIfEmpty}.
         */
        public Builder backup(Backup repository, ContinuousBackup.Policy policy) {
            return set(
                    Option.BACKUP,
                    new Backups.Target(
                            Objects.requireNonNull(repository), Objects.requireNonNull(policy)));
        }

        /**
         * Sets how a server or a new cluster without data gets the {@linkplain #backup backups}
         * that its repository has. The action restores a store, or a cluster's shards, into the
         * directory that it is given: for example {@code repository::restore}, or a call of {@link
         * ClusterBackups#restore}.
         */
        public Builder restoreIfEmpty(Consumer<Path> restore) {
            return set(Option.RESTORE, Objects.requireNonNull(restore));
        }

        /**
         * Makes {@code SAVE}, {@code BGSAVE} and {@code SHUTDOWN SAVE} write a copy of a standalone
         * server's store after their fsync. So do the save points of {@code CONFIG SET save}, and a
         * stop while there are any. A node of a cluster refuses saves instead.
         *
         * @param file what {@code CONFIG GET} reports as {@code dir} and {@code dbfilename}
         * @param writer writes that file. It runs beside the commands, and its exception fails the
         *     save
         */
        public Builder snapshotFile(Path file, Consumer<LogKV> writer) {
            Path absolute = file.toAbsolutePath().normalize();
            return set(
                            Option.SNAPSHOT_FILE,
                            writer instanceof SnapshotFile own ? own : writer::accept)
                    .set(
                            Option.SNAPSHOT_SETTINGS,
                            Map.of(
                                    "dir",
                                    String.valueOf(absolute.getParent()),
                                    "dbfilename",
                                    String.valueOf(absolute.getFileName())));
        }

        /**
         * Sets whether the {@code JSON.*} and {@code FT.*} commands exist, as they do by default.
         * They always do once a document or an index has been stored, after which releases before
         * 0.8.0 refuse the store.
         */
        public Builder jsonType(boolean enabled) {
            return set(Option.JSON_TYPE, enabled);
        }

        /**
         * Sets whether clients may run Lua scripts, as they may by default. The first script loads
         * native code, and fails unless {@code logkv-lua} is on the class path. Allow scripts only
         * to trusted clients.
         */
        public Builder scripts(boolean enabled) {
            return set(Option.SCRIPTS, enabled);
        }

        /** Sets the time after which a script is aborted without effects; 5 seconds by default. */
        public Builder scriptTimeMax(Duration time) {
            if (time.compareTo(Duration.ofMillis(1)) < 0
                    || time.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException(
                        "the time limit of scripts must be between 1 millisecond and 1 day");
            }
            return set(Option.SCRIPT_TIME_MAX, time);
        }

        /**
         * Sets the memory beyond which a script is aborted without effects; 128 MiB by default, and
         * between 1 MiB and 2 GiB. Script memory is outside the Java heap.
         */
        public Builder scriptBytesMax(long bytes) {
            return set(Option.SCRIPT_BYTES_MAX, bytes);
        }

        /**
         * Creates a cluster, with the data in the directory if it has any. The start fails if the
         * directory already belongs to a cluster. A node needs {@code logkv-cluster} on the class
         * path.
         *
         * @param shards at most 256, and fixed from then on; 0 for the number of shards in the
         *     directory, or for one shard if it has none
         */
        public Builder clusterInit(int shards) {
            return set(Option.SHARDS, shards);
        }

        /**
         * Makes this server a node of the cluster that the given peers form. All nodes get the same
         * arguments at every start. A node with an empty directory joins an existing cluster if any
         * peer belongs to one. If all peers answer and none has a cluster, they create it together.
         * Until then, the start waits.
         *
         * @param peers each as {@code HOST:PORT} or {@code HOST:PORT@RAFTPORT}. An omitted Raft
         *     port is derived from the peer's client port, using the offset between this node's two
         *     ports
         * @param shards the number of shards, if a new cluster is created
         */
        public Builder clusterPeers(List<String> peers, int shards) {
            if (peers.isEmpty()) {
                throw new IllegalArgumentException("the list of peers is empty");
            }
            return set(Option.PEERS, peers.stream().map(NodeName::parse).toList())
                    .set(Option.PEER_SHARDS, shards);
        }

        /**
         * Founds a new cluster from a member's directory, after its cluster has lost the majority
         * for good. Writes that only the lost nodes had are gone. All other nodes must be stopped,
         * and the directory must have every shard. The node's address may change.
         *
         * @param cluster the id of the lost cluster, so that a repeated start cannot recover again
         */
        public Builder clusterRecover(String cluster) {
            return set(Option.LOST_CLUSTER, cluster);
        }

        /**
         * Makes this node join an existing cluster through the member at the given address. Has no
         * effect if this node's directory already belongs to a cluster. The joining node
         * authenticates with the password and TLS certificate that are set on this builder.
         *
         * @param host any member's host name or IP address
         * @param port that member's port for Redis clients
         */
        public Builder join(String host, int port) {
            return set(Option.MEMBER, new Endpoint(host, port));
        }

        /**
         * Sets the user name and password with which this node logs in to an existing member in
         * order to {@linkplain #join join}. By default, it logs in as the default user with this
         * node's password. The user needs permission for {@code CLUSTER RAFTADDRESS}.
         */
        public Builder joinAs(String user, String password) {
            return set(
                    Option.JOIN_LOGIN,
                    new Login(Objects.requireNonNull(user), Objects.requireNonNull(password)));
        }

        /** Sets the port for other nodes. The default is the {@link #port} plus 10,000. */
        public Builder raftPort(int port) {
            return set(Option.RAFT_PORT, port);
        }

        /**
         * Sets the host name or IP address at which clients and other nodes reach this node. The
         * default is the {@linkplain #bind bind address}, unless that is the wildcard address.
         *
         * @param host may be {@code HOST:PORT} or {@code HOST:PORT@RAFTPORT}, if the node is
         *     reached at different ports than it binds. In that case, this option must be set at
         *     every start
         */
        public Builder advertise(String host) {
            return set(Option.ADVERTISED, NodeName.parse(host));
        }

        /**
         * Sets the node's zone, such as a rack. The replicas of a shard are kept in different
         * zones. The cluster remembers a node's zone across restarts.
         */
        public Builder zone(String name) {
            return set(Option.ZONE, name);
        }

        /**
         * Makes this node serve Redis Sentinel clients instead of Redis Cluster clients. The
         * cluster must have one shard. Sentinel clients see that shard's leader as the master with
         * the given name. Set the name on every node, at every start.
         */
        public Builder sentinelName(String name) {
            return set(Option.SENTINEL_NAME, name);
        }

        /**
         * Sets how long a follower waits for its leader before an election, from 0.2 to 60 seconds.
         * The default is 0.6 seconds. The timeout grows automatically on slow disks, and after
         * failed elections.
         */
        public Builder electionTimeout(Duration timeout) {
            return set(Option.ELECTION_TIMEOUT, timeout);
        }

        /**
         * Sets how long a member may be silent before spare nodes take over its replicas. The
         * default is ten minutes, and the minimum five seconds. Only the value on the node that
         * leads shard 0 takes effect.
         */
        public Builder repairAfter(Duration silence) {
            return set(Option.REPAIR_AFTER, silence);
        }

        /**
         * Requires mutual TLS between nodes. The PEM files are read as for {@link #tls}.
         *
         * @param certificates the node's certificate, which must name its advertised host
         * @param authorities the trusted certificate authorities. The holder of any certificate
         *     that they have issued controls the cluster, so they should issue none to clients
         */
        public Builder clusterTls(Path certificates, Path key, Path authorities) {
            return set(
                    Option.CLUSTER_TLS,
                    new TlsFiles(certificates, key, Objects.requireNonNull(authorities)));
        }

        /** Enables scripts with a test's own interpreter. */
        Builder interpreter(InterpreterProvider provider) {
            return set(Option.INTERPRETER, provider).scripts(true);
        }

        /**
         * Removes the time limit of a round (the commands that are committed as one batch), so that
         * a test controls which commands share a round.
         */
        Builder untimedRounds() {
            return set(Option.ROUND_NANOS_MAX, Long.MAX_VALUE);
        }

        /** Sets the clock by which Redis keys expire, so that a test can advance it. */
        public Builder clock(InstantSource clock) {
            return set(Option.CLOCK, clock);
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if other machines could connect without authentication,
         *     the default user's rules lack the server's password, both users and an ACL file are
         *     given, the two ports are the same, or the options both create and join a cluster
         */
        public ServerOptions build() {
            return new ServerOptions(values);
        }

        private <T> Builder set(Option<T> option, T value) {
            values = values.with(option, value);
            return this;
        }
    }
}
