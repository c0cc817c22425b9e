package dev.logkv.cli.serve;

import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.SizeConverter;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the {@code serve} command, as given. */
final class ServeArguments {

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "Port for Redis clients; 0 chooses a free one. Default: 6379, or"
                            + " the port that a node of a cluster has.")
    @Nullable Integer port;

    @Option(
            names = "--bind",
            paramLabel = "ADDRESS",
            description =
                    "Addresses to listen on, separated by commas; 0.0.0.0 for all of IPv4, or :: for all. Any but a loopback address needs a"
                            + " password for every user, or --tls-ca. Default: 127.0.0.1, or the"
                            + " advertised host of a node.")
    @Nullable String bind;

    @Option(
            names = "--unix-socket",
            paramLabel = "FILE",
            description = "Also serve Redis clients on this Unix socket, without TLS.")
    @Nullable Path unixSocket;

    @Option(
            names = "--unix-socket-mode",
            paramLabel = "MODE",
            description = "Permissions of the Unix socket, in octal. Default: 600.")
    @Nullable String unixSocketMode;

    @Option(
            names = "--tcp-keepalive",
            paramLabel = "SECONDS",
            description =
                    "Probe a silent client after this time, and close a dead one after twice as long; 0 for never. Default: 300.")
    @Nullable Integer keepAliveSeconds;

    @Option(
            names = "--sync",
            description =
                    "Fsync writes before acknowledging them. Without this, an acknowledged write"
                            + " survives a process crash immediately, but a power loss only after"
                            + " about a second. A cluster always fsyncs.")
    boolean sync;

    @Mixin CompressionArgument compression = new CompressionArgument();

    @Option(
            names = "--verify-reads",
            negatable = true,
            description =
                    "Verify checksums on every read. Otherwise each part of a file is verified only on its first read. Default: yes.")
    @Nullable Boolean verifyReads;

    @Option(
            names = "--scrub-rate",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description =
                    "Bytes per second that the background scrub verifies in each store; 0 turns it off. Default: 1 MiB.")
    @Nullable Long scrubBytesPerSecond;

    @Option(
            names = "--max-disk",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description =
                    "Keep the directory within this size, of which data takes about half. At least 32 MiB, or 256 MiB per shard. Default: no bound.")
    long diskBytesMax;

    @Option(
            names = "--maxmemory-policy",
            paramLabel = "NAME",
            description =
                    "The keys to evict at --max-disk: allkeys-lru, volatile-lru, allkeys-random, volatile-random or volatile-ttl. Default: noeviction, which refuses writes.")
    String evictionPolicy = "noeviction";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "Require the password in this file, which has one line of UTF-8. Default: the"
                            + " variable LOGKV_PASSWORD, 'password' in the configuration file, or none.")
    @Nullable Path passwordFile;

    /** From the environment or the configuration file; there is no flag. */
    @Nullable String password;

    @Option(
            names = "--acl-file",
            paramLabel = "FILE",
            description =
                    "Take users and their permissions from this file, in Redis's ACL syntax with"
                            + " hashed passwords. ACL LOAD reads it again.")
    @Nullable Path aclFile;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description =
                    "Require TLS on all ports, with the certificate in this PEM file, followed by"
                            + " its intermediate issuers. Changed files are reloaded.")
    @Nullable Path certificates;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "PEM file with the certificate's private key, unencrypted.")
    @Nullable Path key;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description =
                    "Require client certificates (mutual TLS) that an authority in this PEM file"
                            + " has issued.")
    @Nullable Path authorities;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description =
                    "Serve a status page, /metrics for Prometheus and /health on this port, with"
                            + " the same address, users and TLS. Default: no HTTP.")
    @Nullable Integer httpPort;

    @Option(
            names = "--http-host",
            paramLabel = "NAME",
            description =
                    "Accept HTTP requests for this host name, besides IP addresses and localhost."
                            + " May be repeated.")
    List<String> httpHosts = List.of();

    @Option(
            names = "--max-clients",
            paramLabel = "N",
            description =
                    "Maximum number of connections. Default: 16384, or what the limit on open"
                            + " files allows.")
    int clientsMax = 16_384;

    @Option(
            names = "--io-threads",
            paramLabel = "N",
            description =
                    "Threads for sockets and TLS, including the one that runs commands, as in"
                            + " Redis. Default: 1 up to four cores, otherwise half the cores, at"
                            + " most 8.")
    @Nullable Integer ioThreads;

    @Option(
            names = "--shard-threads",
            paramLabel = "N",
            description =
                    "Threads that run the commands of a node's shards in parallel; 0 for none."
                            + " Default: the number of cores, at most 8, and 0 with one core.")
    @Nullable Integer shardThreads;

    @Option(
            names = "--notify-keyspace-events",
            paramLabel = "CLASSES",
            description =
                    "Publish keyspace events of these classes, as in Redis; Spring Session needs"
                            + " Egx. Default: none.")
    String notifications = "";

    @Option(
            names = "--local-keyspace-events",
            description =
                    "In a cluster, send each keyspace event only to the subscribers on its key's"
                            + " master, as Redis Cluster does. Default: to those on all nodes.")
    boolean hasLocalEvents;

    @Mixin BackupArguments backup = new BackupArguments();

    @Mixin ScriptArguments scripts = new ScriptArguments();

    @Mixin NodeArguments node = new NodeArguments();
}
