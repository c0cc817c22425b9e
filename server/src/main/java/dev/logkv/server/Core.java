package dev.logkv.server;

import dev.logkv.server.command.CommandTable;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.control.ShutdownCommand;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.lane.Backend;
import dev.logkv.server.lane.LocalBackend;
import dev.logkv.server.node.Node;
import dev.logkv.server.node.StoredJson;
import dev.logkv.server.node.Stores;
import dev.logkv.server.routing.Admission;
import dev.logkv.server.routing.ClusterObserver;
import dev.logkv.server.routing.Lanes;
import dev.logkv.server.script.Functions;
import dev.logkv.server.script.ScriptRules;
import dev.logkv.server.script.Scripts;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.storage.Overlay;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Wires together all of a server except its network ports: the shared state, the command table,
 * request {@link Admission}, and the {@link Lanes}, which run commands serially on each store.
 */
final class Core {
    private final Node node;
    private final Stores stores;
    private final Lanes lanes;
    private final CommandTable commands = new CommandTable();
    private final @Nullable Scripts scripts;
    private final @Nullable Functions functions;
    private final ShutdownCommand shutdown = new ShutdownCommand();
    private final StoredJson json;
    private final Admission admission;
    private final ClusterObserver observer;

    /**
     * Opens the keyspace, without writing to it. The caller then fills the {@linkplain #commands
     * command table} and calls {@link #start}. These steps may run on any one thread.
     *
     * @param backend the backend of the home lane; see {@link Lanes}
     * @param interpreters null to disable scripts
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    Core(Node node, Backend backend, @Nullable IntFunction<Interpreter> interpreters) {
        this.node = node;
        int commandBytesMax = node.limits().commandBytesMax();
        stores = new Stores(backend.store());
        lanes = new Lanes(node, commands, backend);
        json = new StoredJson(commands, node.cluster());
        observer = new ClusterObserver(node.loop(), lanes, stores, json, commandBytesMax);
        admission =
                new Admission(
                        commands,
                        node.acl(),
                        node.pause(),
                        node.statistics(),
                        node.failures(),
                        lanes,
                        interpreters != null,
                        node.limits().transactionBytesMax());
        scripts =
                interpreters == null
                        ? null
                        : new Scripts(
                                interpreters,
                                new ScriptRules(
                                        commands, node.cluster(), node.statistics().unsupported()),
                                node.busyScripts(),
                                node.statistics(),
                                node.failures(),
                                node.limits());
        functions = scripts == null ? null : new Functions(scripts);
    }

    Node node() {
        return node;
    }

    Stores stores() {
        return stores;
    }

    CommandTable commands() {
        return commands;
    }

    ShutdownCommand shutdown() {
        return shutdown;
    }

    /** Returns the cache of compiled {@code EVAL} scripts, or null if scripts are disabled. */
    @Nullable Scripts scripts() {
        return scripts;
    }

    /** Returns the function libraries for {@code FCALL}, or null if scripts are disabled. */
    @Nullable Functions functions() {
        return functions;
    }

    /** Starts the lanes, and then the cluster. */
    void start() {
        node.statistics().start(commands);
        stores.all().forEach(json::inspect);
        json.inspectFormat();
        lanes.start();
        Cluster cluster = node.cluster();
        if (cluster != null) {
            cluster.start(observer);
        }
    }

    /**
     * Attaches the store to a server that was started without one; see {@link
     * LogKVServer#startLoading}.
     *
     * @return completes once requests run on the store
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    CompletableFuture<?> endLoading(LocalBackend backend) {
        var overlay = new Overlay(backend.store(), Long.MAX_VALUE);
        Layout.initialize(overlay);
        backend.commit(overlay.drain(), false).join();
        json.inspect(backend.store());
        return lanes.endLoading(backend, () -> stores.setStandalone(backend.store()));
    }

    /** Registers a connection, on the event loop; see {@link Clients#connect}. */
    Client connect(Transport transport) {
        return node.clients().connect(transport, node.acl().initialUser(transport), admission);
    }

    /**
     * Recovers from an {@code OutOfMemoryError} on the event loop, by discarding the state that the
     * failed task may have left inconsistent. A cluster node stops instead, because its commits may
     * still be replicating, and its Raft threads share the exhausted heap.
     */
    void repair(OutOfMemoryError cause) {
        lanes.abandon();
        if (node.cluster() == null) {
            lanes.restart();
        } else {
            observer.failed(
                    new IllegalStateException(
                            "the node has run out of memory: " + cause.getMessage(), cause));
            lanes.halt();
        }
    }

    /** See {@link Lanes#stop}. */
    CompletableFuture<@Nullable Void> stop() {
        return lanes.stop();
    }

    /** Closes the {@linkplain Lanes#close lanes} and the interpreters. */
    void close() {
        lanes.close();
        if (scripts != null) {
            scripts.close();
        }
    }

    /**
     * Returns a future that completes when the cluster has removed this node, and fails if the node
     * cannot continue.
     */
    CompletableFuture<@Nullable Void> ended() {
        return observer.ended();
    }
}
