package dev.logkv.cli.config;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What each directive of a redis.conf means to LogKV. No directive is ignored silently, because the
 * user may rely on its effect.
 */
final class RedisDirectives {

    /** Maps Redis directives to the LogKV settings that have the same meaning but another name. */
    static final Map<String, String> RENAMED =
            Map.of(
                    "requirepass", Schema.PASSWORD,
                    "aclfile", "acl-file",
                    "maxclients", "max-clients",
                    "slave-serve-stale-data", "replica-serve-stale-data",
                    "unixsocket", "unix-socket",
                    "unixsocketperm", "unix-socket-mode");

    /** Maps the search module's arguments that change results to their directives. */
    static final Map<String, String> OF_SEARCH_ARGUMENTS =
            Map.of(
                    "DEFAULT_DIALECT", "search-default-dialect",
                    "DEFAULT_SCORER", "search-default-scorer",
                    "MINSTEMLEN", "search-min-stem-len");

    /** The directives that have no LogKV setting, and are applied with {@code CONFIG SET}. */
    static final Pattern PARAMETERS =
            Pattern.compile(
                    "timeout|lua-time-limit|busy-reply-threshold|slowlog-(log-slower-than|max-len)|latency-monitor-threshold|stream-node-.*|tracking-table-max-keys|search-default-(dialect|scorer)");

    private static final Pattern WITHOUT_SETTING =
            Pattern.compile(
                    "(aof|auto-aof|rdb|repl|replica|slave|min-replicas|min-slaves|lazyfree|hash|list|set|zset|stream|hll|array|vset|slowlog|commandlog|latency|acllog|oom|syslog|log|crash|lfu|client|proto|active|maxmemory|shutdown|max-new|enable)-.*"
                            + "|append(only|filename|dirname)|rdb(compression|checksum)|active(rehashing|defrag)"
                            + "|save|dbfilename|daemonize|supervised|pidfile|databases|timeout|tcp-backlog|hz|dynamic-hz"
                            + "|protected-mode|always-show-logo|proc-title-template|locale-collate|loadmodule|include"
                            + "|stop-writes-on-bgsave-error|no-appendfsync-on-rewrite|disable-thp|jemalloc-bg-thread"
                            + "|io-threads-do-reads|.*-cpulist|ignore-warnings|sanitize-dump-payload|lookahead|prefetch-batch-max-size"
                            + "|extended-redis-compatibility|dual-channel-replication-enabled|hide-user-data-from-log"
                            + "|backupdirname|backup-sealed-ttl|key-memory-histograms|availability-zone|mptcp"
                            + "|lua-replicate-commands|events-per-io-thread");

    /**
     * The file names of the modules that Redis 8 includes and LogKV lacks. Its stock files load
     * all.
     */
    private static final Pattern BUNDLED_MODULE =
            Pattern.compile("(lib)?(redisbloom|redistimeseries)\\.(so|dylib)");

    /** The file names of the modules for JSON and search, which LogKV has built in. */
    private static final Pattern BUILT_IN_MODULE =
            Pattern.compile("((lib)?(rejson|redisearch)|libjson)\\.(so|dylib)");

    /**
     * The settings of the bundled modules. They need no {@code loadmodule}, because Redis's image
     * adds that. The prefix {@code ts-} is not enough, because it is also a typo of {@code tls-}.
     */
    private static final Pattern OF_MODULES =
            Pattern.compile(
                    "(bf|cf|json|search)-.*|ts-(chunk|compaction|duplicate|encoding|ignore|libmr|num|retention|topology).*");

    /**
     * The directives that matter only with Redis's replication, cluster mode, RDMA or TLS port.
     * They can be ignored, because {@link #refusal} rejects the directives that enable those modes.
     */
    private static final Pattern DEPENDENT =
            Pattern.compile(
                    "(master|primary)(auth|user)|(cluster|slot-migration|rdma|tls-session-cache)-.*|bind-source-addr|propagation-error-behavior");

    private RedisDirectives() {}

    /** Returns a hint for error messages that names LogKV's replacement for a directive, if any. */
    static Optional<String> advice(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "requirepass" -> "use 'password' or 'password-file'";
                    case "user", "rename-command", "acl-pubsub-default" ->
                            "define users and their commands in an 'acl-file'";
                    case "maxmemory" -> "the data is on disk, so limit its size with 'max-disk'";
                    case "appendfsync" ->
                            "use 'sync yes' for 'appendfsync always'; the default corresponds to everysec";
                    case "tls-cert-file" -> "use 'tls-cert'";
                    case "tls-key-file" -> "use 'tls-key'";
                    case "tls-ca-cert-file", "tls-auth-clients" ->
                            "'tls-ca' requires client certificates";
                    case "tls-port" -> "use 'port', which requires TLS once 'tls-cert' is set";
                    case "lua-time-limit", "busy-reply-threshold" -> "use 'script-time'";
                    case "replicaof",
                            "slaveof",
                            "masterauth",
                            "cluster-enabled",
                            "cluster-config-file" ->
                            "replicate with 'cluster-peers'";
                    case "min-replicas-to-write", "min-slaves-to-write" ->
                            "use a cluster ('cluster-peers'), which commits every write on a majority of the replicas";
                    case "preload-file" ->
                            "locate the files to load with 'dir', and 'dbfilename' or 'appenddirname'";
                    case "cluster-announce-ip", "cluster-announce-hostname" -> "use 'advertise'";
                    case "cluster-port" -> "use 'raft-port'";
                    case "cluster-node-timeout" -> "use 'election-timeout'";
                    case "logfile", "loglevel" ->
                            "the log goes to standard error, with details after 'debug yes'";
                    default -> RENAMED.containsKey(name) ? "use '" + RENAMED.get(name) + "'" : null;
                });
    }

    /** Returns whether a name is a Redis directive with no equivalent in LogKV's settings. */
    static boolean isWithoutSetting(String name) {
        return WITHOUT_SETTING.matcher(name).matches();
    }

    /** Returns whether a directive that is not refused can be left out. */
    static boolean isUnnecessary(String name) {
        return isWithoutSetting(name)
                || DEPENDENT.matcher(name).matches()
                || OF_MODULES.matcher(name).matches()
                || neutralValue(name) != null
                || name.equals("logfile");
    }

    static boolean isBundledModule(String fileName) {
        return BUNDLED_MODULE.matcher(fileName).matches();
    }

    static boolean isBuiltInModule(String fileName) {
        return BUILT_IN_MODULE.matcher(fileName).matches();
    }

    /**
     * Returns advice for the user if LogKV must refuse a directive with this value, or null
     * otherwise. Both arguments must be in lower case.
     */
    static @Nullable String refusal(String name, String value) {
        String advice = advice(name).orElse("remove it if you can do without its effect");
        String neutral = neutralValue(name);
        if (neutral != null) {
            return value.equals(neutral) ? null : advice;
        }
        return switch (name) {
            case "rename-command" -> advice;
            case "appendonly", "protected-mode" ->
                    value.matches("yes|no") ? null : "give yes or no";
            case "appendfsync" -> value.matches("always|everysec|no") ? null : advice;
            case "port" -> value.matches("0+") ? "LogKV always listens on TCP; give a port" : null;
            case "databases" -> value.matches("[1-9]|1[0-6]") ? null : "LogKV has 16 databases";
            case "sentinel" -> "a cluster serves Sentinel's clients with 'sentinel-name'";
            default -> null;
        };
    }

    /**
     * Returns the only accepted value of a directive that LogKV cannot apply, or null for other
     * directives. Ignoring any other value could lose data, change results, weaken security or
     * strand clients.
     */
    private static @Nullable String neutralValue(String name) {
        return switch (name) {
            case "acl-pubsub-default" -> "resetchannels";
            case "replicaof", "slaveof" -> "no one";
            case "tls-auth-clients-user" -> "off";

            case "search-min-stem-len" -> "4";
            case "tls-session-caching" -> Schema.YES;
            case "cluster-enabled",
                    "import-mode",
                    "tls-auth-clients",
                    "tls-cluster",
                    "tls-replication",
                    "tls-prefer-server-ciphers" ->
                    Schema.NO;
            case "min-replicas-to-write",
                    "min-slaves-to-write",
                    "rdma-port",
                    "socket-mark-id",
                    "tls-port",
                    "tls-auto-reload-interval" ->
                    "0";
            default ->
                    name.matches(
                                    "preload-file|unixsocketgroup|tls-(.*-file(-pass)?|ca-cert-dir|ciphers|ciphersuites|protocols|expected-peer-name)")
                            ? ""
                            : null;
        };
    }
}
