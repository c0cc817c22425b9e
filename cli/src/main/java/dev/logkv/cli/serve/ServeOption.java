package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.option.BackupKeyArgument;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.SingleWriterArgument;
import dev.logkv.cli.option.SizeConverter;
import dev.logkv.server.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options of {@code serve}, in the order of the help. The constant {@code MAX_DISK} gives the
 * flag {@code --max-disk}, the variable {@code LOGKV_MAX_DISK}, the line {@code max-disk} of the
 * configuration file, and the entries in the help and in {@code --check}. {@link ServerSettings}
 * applies the options that declare no setter. Values are stored in the parsed command, not in these
 * constants.
 */
enum ServeOption {
    PORT(
            integer("PORT").between(0, 65_535).sets(() -> ServerOptions.Builder::port),
            "Port for Redis clients; 0 chooses a free one. Default: 6379, or the port that a node of a cluster has."),
    BIND(
            text("ADDRESS"),
            "Addresses to listen on, separated by commas; 0.0.0.0 for all of IPv4, or :: for all. Any but a loopback address needs a password for every user, --tls-ca or --allow-no-password. Default: 127.0.0.1, or the advertised host of a node."),
    UNIX_SOCKET(file(), "Also serve Redis clients on this Unix socket, without TLS."),
    UNIX_SOCKET_MODE(
            text("MODE").needs(UNIX_SOCKET),
            "Permissions of the Unix socket, in octal. Default: 600."),
    TCP_KEEPALIVE(
            integer("SECONDS").sets(() -> ServerOptions.Builder::tcpKeepAliveSeconds),
            "Send TCP keepalive probes to an idle client after this time, and close a dead connection after twice as long; 0 for never. Default: 300."),
    SYNC(
            toggle().sets(() -> ServerOptions.Builder::sync),
            "Fsync writes before acknowledging them. Without this, an acknowledged write survives a process crash immediately, but a power loss only after about a second. A cluster always fsyncs."),
    COMPRESSION(shared(CompressionArgument::new)),
    SCRUB_RATE(
            size().sets(() -> ServerOptions.Builder::scrubBytesPerSecond),
            "Bytes per second that the background scrub verifies in each store; 0 turns it off. Default: 1 MiB."),
    MAX_DISK(
            size().sets(() -> ServerOptions.Builder::diskBytesMax),
            "Keep the directory within this size, of which data takes about half. At least 32 MiB, or 256 MiB per shard. Default: no bound."),
    MAXMEMORY_POLICY(
            text("NAME").sets(() -> ServerOptions.Builder::evictionPolicy),
            "The keys to evict at --max-disk: allkeys-lru, volatile-lru, allkeys-random, volatile-random or volatile-ttl. Default: noeviction, which refuses writes."),
    PASSWORD_FILE(
            file(),
            "Require the password in this file, which has one line of UTF-8. Default: the variable LOGKV_PASSWORD, 'password' in the configuration file, or none."),
    ALLOW_NO_PASSWORD(
            toggle().sets(() -> ServerOptions.Builder::allowNoPassword),
            "Serve other machines without a password, on a network that only trusted clients reach. HTTP then has only /health and /metrics, and nodes still need --cluster-tls-*."),
    ACL_FILE(
            file(),
            "Take users and their permissions from this file, in Redis's ACL syntax. ACL LOAD reads it again."),
    TLS_CERT(
            file(),
            "Require TLS on all ports, with the certificate in this PEM file, followed by its intermediate issuers. Changed files are reloaded."),
    TLS_KEY(file(), "PEM file with the certificate's private key, unencrypted."),
    TLS_CA(
            file(),
            "Require client certificates (mutual TLS) that an authority in this PEM file has issued."),
    HTTP_PORT(
            integer("PORT").between(0, 65_535).sets(() -> ServerOptions.Builder::httpPort),
            "Serve a status page, /metrics for Prometheus and /health on this port, with the same address, users and TLS. Default: no HTTP."),
    HTTP_HOST(
            repeated("NAME").needs(HTTP_PORT),
            "Accept HTTP requests for this host name, besides IP addresses and localhost. May be repeated."),
    MAX_CLIENTS(
            integer("N"),
            "Maximum number of connections. Default: 16384, or what the limit on open files allows."),
    IO_THREADS(
            integer("N").sets(() -> ServerOptions.Builder::ioThreads),
            "Threads for sockets and TLS, including the one that runs commands, as in Redis. Default: 1."),
    SHARD_THREADS(
            integer("N").sets(() -> ServerOptions.Builder::shardThreads),
            "Threads that run the commands of a node's shards in parallel, which helps with slow scripts and commands. Default: 0, for none."),
    WARM_UP(
            toggle().with(option -> option.negatable(true)),
            "Run requests on a scratch store in the temporary directory for up to three seconds, so that the JIT compiles their code. A standalone server serves meanwhile, and ends this under load. Default: yes."),
    NOTIFY_KEYSPACE_EVENTS(
            text("CLASSES").sets(() -> ServerOptions.Builder::notifyKeyspaceEvents),
            "Publish keyspace events of these classes, as in Redis; Spring Session needs Egx. Default: none."),
    LOCAL_KEYSPACE_EVENTS(
            onByDefault().sets(() -> ServerOptions.Builder::localKeyspaceEvents),
            "In a cluster, send each keyspace event only to the subscribers on its key's master, as Redis Cluster does. Otherwise it reaches those on all nodes. Default: yes."),
    REPLICA_SERVE_STALE_DATA(
            toggle().with(option -> option.negatable(true))
                    .sets(() -> ServerOptions.Builder::replicaServeStaleData),
            "In a cluster, let a follower that reaches no leader serve reads, which may be stale. Otherwise it redirects or refuses them. Default: no."),
    BACKUP(
            value("REPOSITORY", BackupLocation.class)
                    .neededBy("--restore-if-empty and the --backup-* options"),
            "Back up continuously to s3://BUCKET/PREFIX or a directory. Use the same value on all nodes of a cluster."),
    BACKUP_KEY_FILE(shared(BackupKeyArgument::new).needs(BACKUP)),
    BACKUP_RETENTION(
            time("TIME").needs(BACKUP),
            "How long each point in time stays restorable. Default: 7d."),
    BACKUP_EVERY(time("TIME").needs(BACKUP), "Interval between base backups. Default: 1h."),
    BACKUP_INTERVAL(
            time("TIME").needs(BACKUP),
            "Interval between log copies, up to 1m. A longer interval needs fewer storage requests. Default: 1s."),
    BACKUP_SINGLE_WRITER(shared(SingleWriterArgument::new).needs(BACKUP)),
    BACKUP_KEEP_LOG(
            size().needs(BACKUP),
            "Disk space per store for log segments that are not yet backed up, as during a storage outage. Default: 1 GiB."),
    RESTORE_IF_EMPTY(
            toggle().needs(BACKUP),
            "If a server or a new cluster has no data, first restore the newest backup of --backup, if there is one. Without this, it refuses to start beside backups."),
    BACKUP_ADOPT(
            toggle().needs(BACKUP),
            "Declare this store or cluster the right one, although another is using the repository or has other writes there. The others are refused from then on. Give it for one start only."),
    JSON_TYPE(
            onByDefault().sets(() -> ServerOptions.Builder::jsonType),
            "Accept the JSON and search commands, such as JSON.SET and FT.SEARCH. After the first document or index they are always on. Default: yes."),
    SCRIPTS(
            onByDefault().sets(() -> ServerOptions.Builder::scripts),
            "Run Lua scripts (EVAL), which job queues and locks need. The first script loads native code; allow scripts only to trusted clients. Default: yes."),
    SCRIPT_TIME(
            time("DURATION").needs(SCRIPTS).sets(() -> ServerOptions.Builder::scriptTimeMax),
            "Abort and undo a script that runs for longer. Default: 5s."),
    SCRIPT_MEMORY(
            size().needs(SCRIPTS),
            "Abort and undo a script that needs more memory. Default: 128 MiB, or what fits in a small container."),
    CLUSTER_PEERS(
            text("HOST:PORT,..."),
            "Client ports of the cluster's first nodes, the same on every node and at every start. With an empty DIR, join their cluster, or create it once all are reachable."),
    CLUSTER_INIT(
            toggle(),
            "Create a cluster, with the store in DIR if there is one. Give it only once: a restart needs no cluster option."),
    SHARDS(
            integer("N").between(1, 256),
            "Number of shards of a new cluster, 1 to 256; they can be split later. Default: as many as DIR has, or 1."),
    JOIN(
            text("HOST:PORT"),
            "Join the cluster of the node with this client port, using this node's password and TLS. Ignored once DIR belongs to a member."),
    JOIN_USER(
            text("NAME").needs(JOIN),
            "Join as this user of the member's ACL file. Default: default."),
    JOIN_PASSWORD_FILE(
            file().needs(JOIN), "Join with the password in this file instead of this node's own."),
    CLUSTER_RECOVER(
            text("ID").sets(() -> ServerOptions.Builder::clusterRecover),
            "Create a new cluster from this member of the cluster ID, which has permanently lost its majority. Writes that only the lost nodes had are gone. Stop all nodes first, and give it only once."),
    RAFT_PORT(
            integer("PORT").ofNode().between(1, 65_535).sets(() -> ServerOptions.Builder::raftPort),
            "Port for other nodes. Default: --port plus 10000."),
    ADVERTISE(
            text("HOST[:PORT[@RAFTPORT]]").ofNode().sets(() -> ServerOptions.Builder::advertise),
            "Host name or IP address at which clients and other nodes reach this node. Default: its entry in --cluster-peers, or the address of --bind."),
    ZONE(
            text("NAME").ofNode().sets(() -> ServerOptions.Builder::zone),
            "This node's rack or zone. A shard's replicas are kept in different ones."),
    SENTINEL_NAME(
            text("NAME").ofNode().sets(() -> ServerOptions.Builder::sentinelName),
            "Serve Redis Sentinel clients instead of cluster clients, with the leader as the master NAME. Needs one shard; give it on every node."),
    REPAIR_AFTER(
            time("TIME").ofNode().sets(() -> ServerOptions.Builder::repairAfter),
            "Move the replicas of a node that is unreachable for this long to spare nodes. Default: 10m."),
    ELECTION_TIMEOUT(
            time("TIME").ofNode().sets(() -> ServerOptions.Builder::electionTimeout),
            "How long a follower waits for its leader before it starts an election; raise it on a slow network. Default: 600ms."),
    CLUSTER_TLS_CERT(
            file().ofNode(),
            "PEM file with this node's certificate for mutual TLS between nodes, which any but a loopback address needs. It must name the advertised host."),
    CLUSTER_TLS_KEY(file().ofNode(), "PEM file with that certificate's private key, unencrypted."),
    CLUSTER_TLS_CA(
            file().ofNode(),
            "PEM file with the authority that issues the nodes' certificates. Any certificate from this CA gives control of the cluster, so do not use the CA for clients.");

    /** An option's type and rules. */
    private static final class Rules<T> {
        private boolean isOnByDefault;
        private Consumer<OptionSpec.Builder> syntax = _ -> {};
        private @Nullable Supplier<T> mixin;
        private boolean isOfNode;
        private int min = Integer.MIN_VALUE;
        private int max = Integer.MAX_VALUE;
        private @Nullable ServeOption needed;
        private @Nullable String dependents;
        private @Nullable Supplier<BiConsumer<ServerOptions.Builder, T>> setter;

        Rules<T> with(Consumer<OptionSpec.Builder> more) {
            syntax = syntax.andThen(more);
            return this;
        }

        /** Refuses the option on a standalone server. */
        Rules<T> ofNode() {
            isOfNode = true;
            return this;
        }

        /**
         * Sets the valid range of an integer option. By default, only the server checks the value.
         */
        Rules<T> between(int least, int most) {
            min = least;
            max = most;
            return this;
        }

        /** Makes the option valid only together with {@code other}. */
        Rules<T> needs(ServeOption other) {
            needed = other;
            return this;
        }

        /**
         * Sets a phrase that error messages use in place of the list of options that need this
         * option.
         */
        Rules<T> neededBy(String summary) {
            dependents = summary;
            return this;
        }

        /**
         * Sets the builder method that receives the option's value. The method is wrapped in a
         * supplier, so that printing the help loads no server classes.
         */
        Rules<T> sets(Supplier<BiConsumer<ServerOptions.Builder, T>> method) {
            setter = method;
            return this;
        }

        void set(ServerOptions.Builder options, OptionSpec parsed) {
            T value = parsed.getValue();
            if (setter != null && value != null) {
                setter.get().accept(options, value);
            }
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // modified only while the constant is built
    private final Rules<?> rules;

    private final String help;
    private final String flag = "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');

    ServeOption(Rules<?> rules, String help) {
        this.rules = rules;
        this.help = help;
    }

    /**
     * Creates a {@linkplain #shared shared} option, whose help text comes from its picocli mixin.
     */
    ServeOption(Rules<?> rules) {
        this(rules, "");
    }

    boolean isOfNode() {
        return rules.isOfNode;
    }

    void addTo(CommandSpec command) {
        if (rules.mixin != null) {
            command.addMixin(flag, CommandSpec.forAnnotatedObject(rules.mixin.get()));
        } else {
            OptionSpec.Builder option = OptionSpec.builder(flag).description(help);
            rules.syntax.accept(option);
            command.addOption(option.build());
        }
    }

    /**
     * Returns the option's value, or null if it is absent. For a {@linkplain #shared shared}
     * option, returns the mixin object.
     */
    @Nullable Object valueIn(CommandSpec command) {
        CommandSpec mixin = command.mixins().get(flag);
        return mixin == null ? specIn(command).getValue() : mixin.userObject();
    }

    /**
     * Returns whether the option is given, or on by default. A boolean option that is false counts
     * as absent.
     */
    boolean isGivenIn(CommandSpec command) {
        Object value = specIn(command).getValue();
        return value == null ? rules.isOnByDefault : !value.equals(false);
    }

    /**
     * Returns picocli's model of this option. Avoids {@code findOption}, which is slow because each
     * call expands the variables in all option names.
     */
    private OptionSpec specIn(CommandSpec command) {
        return Objects.requireNonNull(command.optionsMap().get(flag), flag);
    }

    /** Fails if this option is absent, and another that needs it is given. */
    void checkNeeded(CommandSpec command) {
        List<ServeOption> others =
                Stream.of(values()).filter(row -> row.rules.needed == this).toList();
        if (!isGivenIn(command) && others.stream().anyMatch(row -> row.isGivenIn(command))) {
            String flags =
                    others.stream().map(row -> row.flag).collect(Collectors.joining(" and "));
            String verb = others.size() == 1 ? " needs " : " need ";
            throw CommandFailure.usage(
                    Objects.requireNonNullElse(rules.dependents, flags) + verb + flag);
        }
    }

    /** Checks the value, if there is one, and passes it to the server. */
    void pass(CommandSpec command, ServerOptions.Builder options) {
        if (valueIn(command) instanceof Integer value && (value < rules.min || value > rules.max)) {
            throw CommandFailure.usage(
                    "%s is %s; must be between %s and %s"
                            .formatted(flag, value, rules.min, rules.max));
        }
        blame(() -> rules.set(options, specIn(command)));
    }

    /**
     * Runs a setter, and turns its {@link IllegalArgumentException} into a usage error that names
     * this option's flag.
     */
    void blame(Runnable setting) {
        try {
            setting.run();
        } catch (IllegalArgumentException e) {
            // If the message begins with the name of the builder's method, replace that name with
            // the flag.
            String message = String.valueOf(e.getMessage());
            throw CommandFailure.usage(
                    flag + (": " + message).replaceFirst("^: [a-z]+[A-Z]\\w* is ", " is "));
        }
    }

    private static <T> Rules<T> value(String label, Class<T> type) {
        return new Rules<T>().with(option -> option.paramLabel(label).type(type));
    }

    private static Rules<Integer> integer(String label) {
        return value(label, Integer.class);
    }

    private static Rules<String> text(String label) {
        return value(label, String.class);
    }

    private static Rules<String> repeated(String label) {
        return text(label).with(option -> option.type(List.class).auxiliaryTypes(String.class));
    }

    private static Rules<Path> file() {
        return value("FILE", Path.class);
    }

    private static Rules<Long> size() {
        return value("SIZE", Long.class).with(option -> option.converters(new SizeConverter()));
    }

    private static Rules<Duration> time(String label) {
        return value(label, Duration.class)
                .with(option -> option.converters(new DurationConverter()));
    }

    private static Rules<Boolean> onByDefault() {
        Rules<Boolean> rules = toggle().with(option -> option.negatable(true));
        rules.isOnByDefault = true;
        return rules;
    }

    private static Rules<Boolean> toggle() {
        return new Rules<Boolean>().with(option -> option.type(Boolean.class));
    }

    /**
     * Returns the rules of an option that is shared with other commands through a picocli mixin.
     */
    private static <T> Rules<T> shared(Supplier<T> mixin) {
        var rules = new Rules<T>();
        rules.mixin = mixin;
        return rules;
    }
}
