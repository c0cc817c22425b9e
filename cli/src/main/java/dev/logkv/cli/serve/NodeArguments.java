package dev.logkv.cli.serve;

import dev.logkv.cli.option.DurationConverter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the {@code serve} command for a node of a cluster, as given. */
final class NodeArguments {

    @Option(
            names = "--cluster-peers",
            paramLabel = "HOST:PORT,...",
            description =
                    "Client ports of the cluster's first nodes, the same on every node and at every"
                            + " start. With an empty DIR, join their cluster, or found it once all"
                            + " answer.")
    @Nullable String peers;

    @Option(
            names = "--cluster-init",
            description =
                    "Found a cluster, with the store in DIR if there is one. Give it only once: a"
                            + " restart needs no cluster option.")
    boolean founds;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description =
                    "Number of shards of a new cluster, 1 to 256; they can be split later."
                            + " Default: as many as DIR has, or 1.")
    @Nullable Integer shards;

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT",
            description =
                    "Join the cluster of the node with this client port, using this node's"
                            + " password and TLS. Ignored once DIR belongs to a member.")
    @Nullable String member;

    @Option(
            names = "--join-user",
            paramLabel = "NAME",
            description = "Join as this user of the member's ACL file. Default: default.")
    @Nullable String joinUser;

    @Option(
            names = "--join-password-file",
            paramLabel = "FILE",
            description = "Join with the password in this file instead of this node's own.")
    @Nullable Path joinPasswordFile;

    @Option(
            names = "--cluster-recover",
            paramLabel = "ID",
            description =
                    "Found a new cluster from this member of the cluster ID, which has lost its"
                            + " majority for good. Writes that only the lost nodes had are gone. Stop"
                            + " all nodes first, and give it only once.")
    @Nullable String lostCluster;

    @Option(
            names = "--raft-port",
            paramLabel = "PORT",
            description = "Port for other nodes. Default: --port plus 10000.")
    @Nullable Integer raftPort;

    @Option(
            names = "--advertise",
            paramLabel = "HOST[:PORT[@RAFTPORT]]",
            description =
                    "Host name or IP address at which clients and other nodes reach this node."
                            + " Default: its entry in --cluster-peers, or the address of --bind.")
    @Nullable String host;

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description =
                    "This node's rack or zone. A shard's replicas are kept in different ones.")
    @Nullable String zone;

    @Option(
            names = "--sentinel-name",
            paramLabel = "NAME",
            description =
                    "Serve Redis Sentinel clients instead of cluster clients, with the leader as the"
                            + " master NAME. Needs one shard; give it on every node.")
    @Nullable String sentinelName;

    @Option(
            names = "--repair-after",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Give the replicas of a node that is silent for this long to spare nodes."
                            + " Default: 10m.")
    @Nullable Duration repairAfter;

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "How long a follower waits for its leader; raise it on a slow network."
                            + " Default: 600ms.")
    @Nullable Duration electionTimeout;

    @Option(
            names = "--cluster-tls-cert",
            paramLabel = "FILE",
            description =
                    "PEM file with this node's certificate for mutual TLS between nodes, which any"
                            + " but a loopback address needs. It must name the advertised host.")
    @Nullable Path certificates;

    @Option(
            names = "--cluster-tls-key",
            paramLabel = "FILE",
            description = "PEM file with that certificate's private key, unencrypted.")
    @Nullable Path key;

    @Option(
            names = "--cluster-tls-ca",
            paramLabel = "FILE",
            description =
                    "PEM file with the authority that issues the nodes' certificates. Any of its"
                            + " certificates gives control of the cluster, so do not use it for"
                            + " clients.")
    @Nullable Path authorities;

    boolean foundsOrJoins() {
        return founds || member != null || peers != null;
    }

    /** Returns whether an option is given that any start of a node may have. */
    boolean describesNode() {
        return Stream.of(
                        raftPort,
                        host,
                        zone,
                        sentinelName,
                        repairAfter,
                        electionTimeout,
                        certificates,
                        key,
                        authorities)
                .anyMatch(Objects::nonNull);
    }
}
