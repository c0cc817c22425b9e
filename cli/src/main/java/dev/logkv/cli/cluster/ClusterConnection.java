package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.PasswordSource;
import dev.logkv.cli.option.PemFiles;
import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.ClientTls;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.client.ErrorReply;
import dev.logkv.server.client.Login;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one node of a cluster. After a connection failure, which is an {@link
 * UncheckedIOException}, the next call goes to another member. Not thread-safe.
 */
final class ClusterConnection implements AutoCloseable {

    /**
     * The reply timeout. It exceeds a node's own timeout for changing the cluster's members or
     * replica assignments.
     */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

    private final Function<Endpoint, BlockingClient> connector;

    /** The current node, followed by the other known ones. */
    private final Set<Endpoint> nodes = new LinkedHashSet<>();

    private @Nullable BlockingClient client;

    ClusterConnection(Endpoint first, Function<Endpoint, BlockingClient> connector) {
        this.connector = connector;
        nodes.add(first);
    }

    /**
     * Creates a connection, after checking the arguments and reading the password and TLS files.
     * The socket is not opened until the first command.
     */
    static ClusterConnection of(ServerArguments given) throws IOException {
        Endpoint first = Endpoint.parse(given.address);
        return new ClusterConnection(first, connector(given.login, given.streams()));
    }

    /**
     * Reads the password and TLS files, and returns a function that connects to a node with them.
     */
    static Function<Endpoint, BlockingClient> connector(LoginArguments given, Streams streams)
            throws IOException {
        Login login = Login.of(given.user, PasswordSource.read(given.passwordFile, streams));
        ClientTls tls = tls(given);
        return node -> new BlockingClient(node, login, tls, REPLY_TIMEOUT);
    }

    private static @Nullable ClientTls tls(LoginArguments given) throws IOException {
        if ((given.certificates == null) != (given.key == null)) {
            throw CommandFailure.usage("a client certificate needs both --tls-cert and --tls-key");
        }
        if (!given.tls && given.key == null && given.authorities == null) {
            return null;
        }
        return PemFiles.read(
                () -> ClientTls.read(given.certificates, given.key, given.authorities),
                given.certificates,
                given.key,
                given.authorities);
    }

    /** Returns the status as the current node knows it. */
    ClusterStatus status() {
        try {
            ClusterStatus status = ClusterStatus.parse(String.valueOf(call("CLUSTER", "STATUS")));
            Endpoint current = nodes.iterator().next();
            List<Endpoint> members =
                    status.members().stream().map(ClusterStatus::endpoint).toList();
            nodes.removeIf(node -> !node.equals(current) && !members.contains(node));
            nodes.addAll(members);
            return status;
        } catch (ErrorReply e) {
            throw CommandFailure.unusable(e.getMessage() + advice(e));
        }
    }

    private static String advice(ErrorReply refusal) {
        return refusal.code().equals("ERR") && !refusal.isAboutPassword()
                ? "; --server must be a node of a LogKV cluster"
                : loginAdvice(refusal);
    }

    /**
     * Returns advice to append to an authentication or permission error, or "" for other errors.
     */
    static String loginAdvice(ErrorReply refusal) {
        if (refusal.isAboutPassword()) {
            return "; check --password-file, --user and " + PasswordSource.VARIABLE;
        }
        return refusal.code().equals("NOPERM")
                ? "; give a --user that is allowed to run this command"
                : "";
    }

    /**
     * Runs a command.
     *
     * @throws ErrorReply if the node refuses it
     */
    @Nullable String call(String... command) {
        Endpoint node = nodes.iterator().next();
        try {
            if (client == null) {
                client = connector.apply(node);
            }
            return client.call(command);
        } catch (UncheckedIOException e) {
            close();
            nodes.remove(node);
            nodes.add(node);
            throw e;
        } catch (ErrorReply e) {
            throw e;
        } catch (IllegalStateException e) {
            throw CommandFailure.unusable(e);
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
