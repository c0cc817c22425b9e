package dev.logkv.cli.serve;

import static dev.logkv.cli.serve.ServeOption.ADVERTISE;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_INIT;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_PEERS;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_RECOVER;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_TLS_CA;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_TLS_CERT;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_TLS_KEY;
import static dev.logkv.cli.serve.ServeOption.JOIN;
import static dev.logkv.cli.serve.ServeOption.JOIN_PASSWORD_FILE;
import static dev.logkv.cli.serve.ServeOption.JOIN_USER;
import static dev.logkv.cli.serve.ServeOption.RESTORE_IF_EMPTY;
import static dev.logkv.cli.serve.ServeOption.SHARDS;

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

/** Checks the cluster options of {@code serve}, and copies them to the {@link ServerOptions}. */
final class NodeOptions {

    private NodeOptions() {}

    /**
     * Adds the cluster options to {@code options}. Checks that need the address stored in the
     * node's directory are left to the server.
     *
     * @param bind the address of {@code --bind}, or null if none is given
     * @param isMember whether the directory already belongs to a cluster
     * @param password this node's password, or null if it has none
     */
    static void add(
            ServeArguments given,
            @Nullable InetAddress bind,
            boolean isMember,
            @Nullable String password,
            Streams streams,
            ServerOptions.Builder options)
            throws IOException {
        if (bind != null && (isMember || given.foundsOrJoins())) {
            checkBind(given, bind, isMember);
        }
        if (given.has(CLUSTER_PEERS)) {
            options.clusterPeers(
                    List.of(given.get(CLUSTER_PEERS, String.class).strip().split("\\s*,\\s*|\\s+")),
                    given.orElse(SHARDS, 1));
        }
        if (given.has(CLUSTER_INIT)) {
            options.clusterInit(given.orElse(SHARDS, 0));
        }
        if (given.has(JOIN)) {
            Endpoint member = Endpoint.parse(given.get(JOIN, String.class));
            options.join(member.host(), member.port());
        }
        // A member ignores the join credentials, since their file may have been deleted after the
        // join.
        if (!isMember && (given.has(JOIN_USER) || given.has(JOIN_PASSWORD_FILE))) {
            options.joinAs(
                    given.orElse(JOIN_USER, "default"),
                    given.has(JOIN_PASSWORD_FILE)
                            ? PasswordSource.ofFile(
                                    given.get(JOIN_PASSWORD_FILE, Path.class), streams)
                            : Objects.requireNonNullElse(password, ""));
        }
        addTls(given, options);
        if (given.has(RESTORE_IF_EMPTY) && given.has(JOIN)) {
            throw CommandFailure.usage(
                    "a node that joins gets its data from the cluster; give --restore-if-empty only with --cluster-peers or --cluster-init");
        }
    }

    /**
     * Throws if the options for creating, joining or recovering a cluster contradict each other or
     * the state of the directory.
     */
    static void checkStart(ServeArguments given, boolean isMember) {
        if (given.has(CLUSTER_INIT) && given.has(JOIN)) {
            throw CommandFailure.usage("give either --cluster-init or --join, not both");
        }
        if (given.has(CLUSTER_PEERS) && (given.has(CLUSTER_INIT) || given.has(JOIN))) {
            throw CommandFailure.usage(
                    "--cluster-peers creates or joins a cluster automatically; omit --cluster-init and --join");
        }
        if (given.has(CLUSTER_RECOVER)
                && (given.has(CLUSTER_INIT) || given.has(JOIN) || !isMember)) {
            throw CommandFailure.usage(
                    "--cluster-recover needs the directory of a member, and neither --cluster-init nor --join");
        }
        if (given.has(CLUSTER_INIT) && isMember) {
            throw CommandFailure.usage(
                    "the directory already belongs to a cluster; start the node without --cluster-init");
        }
        if (given.has(SHARDS) && !given.has(CLUSTER_INIT) && !given.has(CLUSTER_PEERS)) {
            throw CommandFailure.usage("--shards needs --cluster-init or --cluster-peers");
        }
        if (given.describesNode() && !given.foundsOrJoins() && !isMember) {
            throw CommandFailure.usage(
                    "the directory does not belong to a cluster; add --join HOST:PORT, or --cluster-init for a new cluster");
        }
    }

    private static void checkBind(ServeArguments given, InetAddress bind, boolean isMember) {
        if (bind.isAnyLocalAddress()
                && !given.has(ADVERTISE)
                && !given.has(CLUSTER_PEERS)
                && !isMember) {
            throw CommandFailure.usage(
                    "a node that listens on all addresses needs --advertise HOST, at which clients and other nodes reach it");
        }
        if (!bind.isLoopbackAddress() && !given.has(CLUSTER_TLS_CA)) {
            throw CommandFailure.usage(
                    "other machines can reach the Raft port, so nodes must authenticate: give --cluster-tls-cert, --cluster-tls-key and --cluster-tls-ca");
        }
    }

    private static void addTls(ServeArguments given, ServerOptions.Builder options)
            throws IOException {
        Path certificates = given.find(CLUSTER_TLS_CERT, Path.class);
        Path key = given.find(CLUSTER_TLS_KEY, Path.class);
        Path authorities = given.find(CLUSTER_TLS_CA, Path.class);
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
