package dev.logkv.cli.config;

import java.util.Optional;
import java.util.regex.Pattern;

/** Advice on the directives of a redis.conf. None is ignored, since that could lose a guarantee. */
final class RedisDirectives {

    private static final Pattern WITHOUT_SETTING =
            Pattern.compile(
                    "(aof|auto-aof|rdb|repl|replica|slave|min-replicas|lazyfree|hash|list|set|zset|stream|hll|slowlog|latency|acllog|oom|syslog|lfu|client|proto|active)-.*"
                            + "|append(only|filename|dirname)|rdb(compression|checksum)|active(rehashing|defrag)"
                            + "|save|dbfilename|daemonize|supervised|pidfile|databases|timeout|tcp-backlog|hz|dynamic-hz"
                            + "|protected-mode|always-show-logo|proc-title-template|locale-collate|loadmodule|include"
                            + "|stop-writes-on-bgsave-error|no-appendfsync-on-rewrite|disable-thp|jemalloc-bg-thread");

    private RedisDirectives() {}

    /** Returns what takes the place of a directive, as a clause. */
    static Optional<String> advice(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "requirepass" -> "use 'password' or 'password-file'";
                    case "user", "rename-command" ->
                            "define users and their commands in an 'acl-file'";
                    case "maxmemory" -> "the data is on disk, so bound it with 'max-disk'";
                    case "appendfsync" ->
                            "'sync yes' is like always, and the default like everysec";
                    case "unixsocketperm" -> "use 'unix-socket-mode'";
                    case "tls-cert-file" -> "use 'tls-cert'";
                    case "tls-key-file" -> "use 'tls-key'";
                    case "tls-ca-cert-file", "tls-auth-clients" ->
                            "'tls-ca' requires client certificates";
                    case "tls-port" -> "use 'port', which requires TLS once 'tls-cert' is set";
                    case "lua-time-limit", "busy-reply-threshold" ->
                            "use 'scripts yes' and 'script-time'";
                    case "replicaof",
                            "slaveof",
                            "masterauth",
                            "cluster-enabled",
                            "cluster-config-file" ->
                            "replicate with 'cluster-peers'";
                    case "cluster-announce-ip", "cluster-announce-hostname" -> "use 'advertise'";
                    case "cluster-port" -> "use 'raft-port'";
                    case "cluster-node-timeout" -> "use 'election-timeout'";
                    case "logfile", "loglevel" ->
                            "the log goes to standard error, with details after 'debug yes'";
                    default -> null;
                });
    }

    /** Returns whether a name is a directive for which the file has nothing. */
    static boolean isWithoutSetting(String name) {
        return WITHOUT_SETTING.matcher(name).matches();
    }
}
