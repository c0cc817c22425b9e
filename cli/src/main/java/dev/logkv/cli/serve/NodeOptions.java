package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.PasswordSource;
import dev.logkv.cli.option.PemFiles;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks the cluster options of the {@code serve} command, and passes them on to the server's. */
final class NodeOptions {

    private static final int SHARDS_MAX = 256;

    private NodeOptions() {}

    /**
     * Adds the options. Those that depend on the node's recorded address are checked by the server.
     *
     * @param bind null if not given
     * @param isMember whether the directory already belongs to a cluster
     * @param password the node's own, if it has one
     */
    static void add(
            NodeArguments given,
            @Nullable InetAddress bind,
            boolean isMember,
            @Nullable String password,
            Streams streams,
            ServerOptions.Builder options)
            throws IOException {
        checkStart(given, isMember);
        if (bind != null && (isMember || given.foundsOrJoins())) {
            checkBind(given, bind, isMember);
        }
        if (given.peers != null) {
            options.clusterPeers(
                    List.of(given.peers.strip().split("\\s*,\\s*|\\s+")),
                    Objects.requireNonNullElse(given.shards, 1));
        }
        if (given.founds) {
            options.clusterInit(Objects.requireNonNullElse(given.shards, 0));
        }
        if (given.member != null) {
            Endpoint member = Endpoint.parse(given.member);
            options.join(member.host(), member.port());
        }
        if (given.joinUser != null || given.joinPasswordFile != null) {
            if (given.member == null) {
                throw CommandFailure.usage("--join-user and --join-password-file need --join");
            }
            if (!isMember) { // the file may be gone once it has served its purpose
                options.joinAs(
                        Objects.requireNonNullElse(given.joinUser, "default"),
                        given.joinPasswordFile == null
                                ? Objects.requireNonNullElse(password, "")
                                : PasswordSource.ofFile(given.joinPasswordFile, streams));
            }
        }
        OptionValue.pass("--cluster-recover", given.lostCluster, options::clusterRecover);
        if (given.raftPort != null) {
            options.raftPort(NumberOption.checkedPort("--raft-port", given.raftPort, 1));
        }
        OptionValue.pass("--advertise", given.host, options::advertise);
        OptionValue.pass("--sentinel-name", given.sentinelName, options::sentinelName);
        addPolicy(given, options);
        addTls(given.certificates, given.key, given.authorities, options);
    }

    private static void addPolicy(NodeArguments given, ServerOptions.Builder options) {
        OptionValue.pass("--zone", given.zone, options::zone);
        OptionValue.pass("--election-timeout", given.electionTimeout, options::electionTimeout);
        OptionValue.pass("--repair-after", given.repairAfter, options::repairAfter);
    }

    private static void checkStart(NodeArguments given, boolean isMember) {
        if (given.founds && given.member != null) {
            throw CommandFailure.usage("give either --cluster-init or --join, not both");
        }
        if (given.peers != null && (given.founds || given.member != null)) {
            throw CommandFailure.usage(
                    "--cluster-peers founds or joins a cluster by itself; omit --cluster-init and --join");
        }
        if (given.lostCluster != null && (given.founds || given.member != null || !isMember)) {
            throw CommandFailure.usage(
                    "--cluster-recover needs the directory of a member, and neither --cluster-init nor --join");
        }
        if (given.founds && isMember) {
            throw CommandFailure.usage(
                    "the directory already belongs to a cluster; start the node without --cluster-init");
        }
        if (given.shards != null && !given.founds && given.peers == null) {
            throw CommandFailure.usage("--shards needs --cluster-init or --cluster-peers");
        }
        if (given.shards != null) {
            NumberOption.checked("--shards", given.shards, 1, SHARDS_MAX);
        }
        if (given.describesNode() && !given.foundsOrJoins() && !isMember) {
            throw CommandFailure.usage(
                    "the directory does not belong to a cluster; add --join HOST:PORT, or --cluster-init for a new cluster");
        }
    }

    private static void checkBind(NodeArguments given, InetAddress bind, boolean isMember) {
        if (bind.isAnyLocalAddress() && given.host == null && given.peers == null && !isMember) {
            throw CommandFailure.usage(
                    "a node on all addresses needs --advertise HOST, at which clients and other nodes reach it");
        }
        if (!bind.isLoopbackAddress() && given.authorities == null) {
            throw CommandFailure.usage(
                    "other machines can reach the Raft port, so nodes must authenticate: give --cluster-tls-cert, --cluster-tls-key and --cluster-tls-ca");
        }
    }

    private static void addTls(
            @Nullable Path certificates,
            @Nullable Path key,
            @Nullable Path authorities,
            ServerOptions.Builder options)
            throws IOException {
        if (certificates != null && key != null && authorities != null) {
            PemFiles.read(
                    () -> options.clusterTls(certificates, key, authorities),
                    certificates,
                    key,
                    authorities);
        } else if (certificates != null || key != null || authorities != null) {
            throw CommandFailure.usage(
                    "cluster TLS needs all of --cluster-tls-cert, --cluster-tls-key and --cluster-tls-ca");
        }
    }
}
