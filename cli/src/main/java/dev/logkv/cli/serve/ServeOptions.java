package dev.logkv.cli.serve;

import dev.logkv.cli.option.BackupKeyArgument;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.SingleWriterArgument;
import dev.logkv.cli.option.SizeConverter;
import dev.logkv.server.ServerOptions.Builder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options of {@code serve}, in the order of the help. A row gives the flag, its variable, its
 * line in the configuration file, and its entries in the help, the reference and {@code --check}.
 * {@link ServerSettings} passes on those that set nothing by themselves.
 */
final class ServeOptions {
    private static final int PORT_MAX = 65_535;
    private static final List<ServeOption<?>> ALL = new ArrayList<>();

    static final ServeOption<Integer> PORT =
            value(
                            "--port",
                            "PORT",
                            Integer.class,
                            "Port for Redis clients; 0 chooses a free one. Default: 6379, or the port that a node of a cluster has.")
                    .between(0, PORT_MAX)
                    .sets(() -> Builder::port);
    static final ServeOption<String> BIND =
            value(
                    "--bind",
                    "ADDRESS",
                    String.class,
                    "Addresses to listen on, separated by commas; 0.0.0.0 for all of IPv4, or :: for all. Any but a loopback address needs a password for every user, or --tls-ca. Default: 127.0.0.1, or the advertised host of a node.");
    static final ServeOption<Path> UNIX_SOCKET =
            file("--unix-socket", "Also serve Redis clients on this Unix socket, without TLS.");
    static final ServeOption<String> UNIX_SOCKET_MODE =
            value(
                            "--unix-socket-mode",
                            "MODE",
                            String.class,
                            "Permissions of the Unix socket, in octal. Default: 600.")
                    .needs(UNIX_SOCKET);
    static final ServeOption<Integer> TCP_KEEPALIVE =
            value(
                            "--tcp-keepalive",
                            "SECONDS",
                            Integer.class,
                            "Probe a silent client after this time, and close a dead one after twice as long; 0 for never. Default: 300.")
                    .sets(() -> Builder::tcpKeepAliveSeconds);
    static final ServeOption<Boolean> SYNC =
            toggle(
                            "--sync",
                            "Fsync writes before acknowledging them. Without this, an acknowledged write survives a process crash immediately, but a power loss only after about a second. A cluster always fsyncs.")
                    .sets(() -> Builder::sync);
    static final ServeOption<CompressionArgument> COMPRESSION = shared(CompressionArgument::new);
    static final ServeOption<Boolean> VERIFY_READS =
            toggle(
                            "--verify-reads",
                            "Verify checksums on every read. Otherwise each part of a file is verified only on its first read. Default: yes.")
                    .negatable()
                    .sets(() -> Builder::verifyReads);
    static final ServeOption<Long> SCRUB_RATE =
            size(
                            "--scrub-rate",
                            "Bytes per second that the background scrub verifies in each store; 0 turns it off. Default: 1 MiB.")
                    .sets(() -> Builder::scrubBytesPerSecond);
    static final ServeOption<Long> MAX_DISK =
            size(
                            "--max-disk",
                            "Keep the directory within this size, of which data takes about half. At least 32 MiB, or 256 MiB per shard. Default: no bound.")
                    .sets(() -> Builder::diskBytesMax);
    static final ServeOption<String> MAXMEMORY_POLICY =
            value(
                            "--maxmemory-policy",
                            "NAME",
                            String.class,
                            "The keys to evict at --max-disk: allkeys-lru, volatile-lru, allkeys-random, volatile-random or volatile-ttl. Default: noeviction, which refuses writes.")
                    .sets(() -> Builder::evictionPolicy);
    static final ServeOption<Path> PASSWORD_FILE =
            file(
                    "--password-file",
                    "Require the password in this file, which has one line of UTF-8. Default: the variable LOGKV_PASSWORD, 'password' in the configuration file, or none.");
    static final ServeOption<Path> ACL_FILE =
            file(
                    "--acl-file",
                    "Take users and their permissions from this file, in Redis's ACL syntax with hashed passwords. ACL LOAD reads it again.");
    static final ServeOption<Path> TLS_CERT =
            file(
                    "--tls-cert",
                    "Require TLS on all ports, with the certificate in this PEM file, followed by its intermediate issuers. Changed files are reloaded.");
    static final ServeOption<Path> TLS_KEY =
            file("--tls-key", "PEM file with the certificate's private key, unencrypted.");
    static final ServeOption<Path> TLS_CA =
            file(
                    "--tls-ca",
                    "Require client certificates (mutual TLS) that an authority in this PEM file has issued.");
    static final ServeOption<Integer> HTTP_PORT =
            value(
                            "--http-port",
                            "PORT",
                            Integer.class,
                            "Serve a status page, /metrics for Prometheus and /health on this port, with the same address, users and TLS. Default: no HTTP.")
                    .between(0, PORT_MAX)
                    .sets(() -> Builder::httpPort);
    static final ServeOption<List<String>> HTTP_HOST =
            repeated(
                            "--http-host",
                            "NAME",
                            "Accept HTTP requests for this host name, besides IP addresses and localhost. May be repeated.")
                    .needs(HTTP_PORT);
    static final ServeOption<Integer> MAX_CLIENTS =
            value(
                    "--max-clients",
                    "N",
                    Integer.class,
                    "Maximum number of connections. Default: 16384, or what the limit on open files allows.");
    static final ServeOption<Integer> IO_THREADS =
            value(
                            "--io-threads",
                            "N",
                            Integer.class,
                            "Threads for sockets and TLS, including the one that runs commands, as in Redis. Default: 1 up to four cores, otherwise half the cores, at most 8.")
                    .sets(() -> Builder::ioThreads);
    static final ServeOption<Integer> SHARD_THREADS =
            value(
                            "--shard-threads",
                            "N",
                            Integer.class,
                            "Threads that run the commands of a node's shards in parallel; 0 for none. Default: the number of cores, at most 8, and 0 with one core.")
                    .sets(() -> Builder::shardThreads);
    static final ServeOption<String> NOTIFY_KEYSPACE_EVENTS =
            value(
                            "--notify-keyspace-events",
                            "CLASSES",
                            String.class,
                            "Publish keyspace events of these classes, as in Redis; Spring Session needs Egx. Default: none.")
                    .sets(() -> Builder::notifyKeyspaceEvents);
    static final ServeOption<Boolean> LOCAL_KEYSPACE_EVENTS =
            toggle(
                            "--local-keyspace-events",
                            "In a cluster, send each keyspace event only to the subscribers on its key's master, as Redis Cluster does. Default: to those on all nodes.")
                    .sets(() -> Builder::localKeyspaceEvents);
    static final ServeOption<BackupLocation> BACKUP =
            value(
                            "--backup",
                            "REPOSITORY",
                            BackupLocation.class,
                            "Back up continuously to s3://BUCKET/PREFIX or a directory. Give all nodes of a cluster the same.")
                    .neededBy("--restore-if-empty and the --backup-* options");
    static final ServeOption<BackupKeyArgument> BACKUP_KEY_FILE =
            shared(BackupKeyArgument::new).needs(BACKUP);
    static final ServeOption<Duration> BACKUP_RETENTION =
            value(
                            "--backup-retention",
                            "TIME",
                            Duration.class,
                            "How long each point in time stays restorable. Default: 7d.")
                    .needs(BACKUP);
    static final ServeOption<Duration> BACKUP_EVERY =
            value(
                            "--backup-every",
                            "TIME",
                            Duration.class,
                            "Interval between backups of the tables. Default: 1h.")
                    .needs(BACKUP);
    static final ServeOption<Duration> BACKUP_INTERVAL =
            value(
                            "--backup-interval",
                            "TIME",
                            Duration.class,
                            "Interval between copies of the log, up to 1m. A longer one costs fewer requests. Default: 1s.")
                    .needs(BACKUP);
    static final ServeOption<SingleWriterArgument> BACKUP_SINGLE_WRITER =
            shared(SingleWriterArgument::new).needs(BACKUP);
    static final ServeOption<Long> BACKUP_KEEP_LOG =
            size(
                            "--backup-keep-log",
                            "Disk space per store for log that awaits its backup during an outage. Default: 1 GiB.")
                    .needs(BACKUP);
    static final ServeOption<Boolean> RESTORE_IF_EMPTY =
            toggle(
                            "--restore-if-empty",
                            "If DIR has no store, first restore the newest backup of --backup, if there is one.")
                    .needs(BACKUP);
    static final ServeOption<Boolean> BACKUP_ADOPT =
            toggle(
                            "--backup-adopt",
                            "Take the repository over although it has newer backups of another copy or cluster. Give it for one start only.")
                    .needs(BACKUP);
    static final ServeOption<Boolean> SCRIPTS =
            toggle(
                            "--scripts",
                            "Run Lua scripts (EVAL), which job queues and locks need. This loads native code; allow scripts only to trusted clients.")
                    .sets(() -> Builder::scripts);
    static final ServeOption<Duration> SCRIPT_TIME =
            value(
                            "--script-time",
                            "DURATION",
                            Duration.class,
                            "Abort and undo a script that runs for longer. Default: 5s.")
                    .needs(SCRIPTS)
                    .sets(() -> Builder::scriptTimeMax);
    static final ServeOption<Long> SCRIPT_MEMORY =
            size(
                            "--script-memory",
                            "Abort and undo a script that needs more memory. Default: 128 MiB, or what fits in a small container.")
                    .needs(SCRIPTS);
    static final ServeOption<String> CLUSTER_PEERS =
            value(
                    "--cluster-peers",
                    "HOST:PORT,...",
                    String.class,
                    "Client ports of the cluster's first nodes, the same on every node and at every start. With an empty DIR, join their cluster, or found it once all answer.");
    static final ServeOption<Boolean> CLUSTER_INIT =
            toggle(
                    "--cluster-init",
                    "Found a cluster, with the store in DIR if there is one. Give it only once: a restart needs no cluster option.");
    static final ServeOption<Integer> SHARDS =
            value(
                            "--shards",
                            "N",
                            Integer.class,
                            "Number of shards of a new cluster, 1 to 256; they can be split later. Default: as many as DIR has, or 1.")
                    .between(1, 256);
    static final ServeOption<String> JOIN =
            value(
                    "--join",
                    "HOST:PORT",
                    String.class,
                    "Join the cluster of the node with this client port, using this node's password and TLS. Ignored once DIR belongs to a member.");
    static final ServeOption<String> JOIN_USER =
            value(
                            "--join-user",
                            "NAME",
                            String.class,
                            "Join as this user of the member's ACL file. Default: default.")
                    .needs(JOIN);
    static final ServeOption<Path> JOIN_PASSWORD_FILE =
            file(
                            "--join-password-file",
                            "Join with the password in this file instead of this node's own.")
                    .needs(JOIN);
    static final ServeOption<String> CLUSTER_RECOVER =
            value(
                            "--cluster-recover",
                            "ID",
                            String.class,
                            "Found a new cluster from this member of the cluster ID, which has lost its majority for good. Writes that only the lost nodes had are gone. Stop all nodes first, and give it only once.")
                    .sets(() -> Builder::clusterRecover);
    static final ServeOption<Integer> RAFT_PORT =
            value(
                            "--raft-port",
                            "PORT",
                            Integer.class,
                            "Port for other nodes. Default: --port plus 10000.")
                    .ofNode()
                    .between(1, PORT_MAX)
                    .sets(() -> Builder::raftPort);
    static final ServeOption<String> ADVERTISE =
            value(
                            "--advertise",
                            "HOST[:PORT[@RAFTPORT]]",
                            String.class,
                            "Host name or IP address at which clients and other nodes reach this node. Default: its entry in --cluster-peers, or the address of --bind.")
                    .ofNode()
                    .sets(() -> Builder::advertise);
    static final ServeOption<String> ZONE =
            value(
                            "--zone",
                            "NAME",
                            String.class,
                            "This node's rack or zone. A shard's replicas are kept in different ones.")
                    .ofNode()
                    .sets(() -> Builder::zone);
    static final ServeOption<String> SENTINEL_NAME =
            value(
                            "--sentinel-name",
                            "NAME",
                            String.class,
                            "Serve Redis Sentinel clients instead of cluster clients, with the leader as the master NAME. Needs one shard; give it on every node.")
                    .ofNode()
                    .sets(() -> Builder::sentinelName);
    static final ServeOption<Duration> REPAIR_AFTER =
            value(
                            "--repair-after",
                            "TIME",
                            Duration.class,
                            "Give the replicas of a node that is silent for this long to spare nodes. Default: 10m.")
                    .ofNode()
                    .sets(() -> Builder::repairAfter);
    static final ServeOption<Duration> ELECTION_TIMEOUT =
            value(
                            "--election-timeout",
                            "TIME",
                            Duration.class,
                            "How long a follower waits for its leader; raise it on a slow network. Default: 600ms.")
                    .ofNode()
                    .sets(() -> Builder::electionTimeout);
    static final ServeOption<Path> CLUSTER_TLS_CERT =
            file(
                            "--cluster-tls-cert",
                            "PEM file with this node's certificate for mutual TLS between nodes, which any but a loopback address needs. It must name the advertised host.")
                    .ofNode();
    static final ServeOption<Path> CLUSTER_TLS_KEY =
            file("--cluster-tls-key", "PEM file with that certificate's private key, unencrypted.")
                    .ofNode();
    static final ServeOption<Path> CLUSTER_TLS_CA =
            file(
                            "--cluster-tls-ca",
                            "PEM file with the authority that issues the nodes' certificates. Any of its certificates gives control of the cluster, so do not use it for clients.")
                    .ofNode();

    private ServeOptions() {}

    static List<ServeOption<?>> all() {
        return List.copyOf(ALL);
    }

    private static <T> ServeOption<T> value(String flag, String label, Class<T> type, String help) {
        return option(
                flag,
                help,
                option -> {
                    option.paramLabel(label).type(type);
                    if (type == Duration.class) {
                        option.converters(new DurationConverter());
                    }
                });
    }

    private static ServeOption<Path> file(String flag, String help) {
        return value(flag, "FILE", Path.class, help);
    }

    private static ServeOption<Long> size(String flag, String help) {
        return option(
                flag,
                help,
                option ->
                        option.paramLabel("SIZE").type(Long.class).converters(new SizeConverter()));
    }

    private static ServeOption<List<String>> repeated(String flag, String label, String help) {
        return option(
                flag,
                help,
                option -> option.paramLabel(label).type(List.class).auxiliaryTypes(String.class));
    }

    private static ServeOption<Boolean> toggle(String flag, String help) {
        return option(flag, help, option -> option.type(Boolean.class));
    }

    private static <T> ServeOption<T> option(
            String flag, String help, Consumer<OptionSpec.Builder> syntax) {
        return add(
                new ServeOption<T>(flag, syntax.andThen(option -> option.description(help)), null));
    }

    /** Returns the row of an option that other commands have too. Its value is their mixin. */
    private static <T> ServeOption<T> shared(Supplier<T> mixin) {
        return add(new ServeOption<T>(mixin.get().getClass().getName(), _ -> {}, mixin));
    }

    private static <T> ServeOption<T> add(ServeOption<T> row) {
        ALL.add(row);
        return row;
    }
}
