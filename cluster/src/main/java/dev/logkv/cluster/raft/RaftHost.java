package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.SharedThreads;
import dev.logkv.server.spi.Shortage;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.LogKVDivision;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;

/** The node's Ratis server, which runs the groups of all its replicas on one port. Thread-safe. */
public final class RaftHost implements Closeable {
    private static final int PORT_PAUSES_MAX = 20;

    /** The state machines of the groups that are starting. */
    private final Map<RaftGroupId, RatisStateMachine> machines = new ConcurrentHashMap<>();

    private final Caller caller = new Caller();
    private final NodeSettings settings;
    private final RaftServer server;
    private volatile Consumer<Throwable> onThreadDeath = _ -> {};

    /**
     * The group of Ratis's threads. It reports a thread that dies for lack of memory or because it
     * could not start another thread, since Ratis never replaces a dead thread.
     */
    private final ThreadGroup threads =
            new ThreadGroup("logkv-raft") {
                @Override
                public void uncaughtException(Thread thread, Throwable failure) {
                    if (Shortage.of(failure) != null) {
                        Shortage.outlast(onThreadDeath, failure);
                    }
                    super.uncaughtException(thread, failure);
                }
            };

    /** Starts the Ratis server on the Raft port, which also serves the {@link PeerNetwork}. */
    public RaftHost(String id, NodeSettings settings, PeerNetwork network, NodeClock clock)
            throws IOException {
        this.settings = settings;
        Thread.UncaughtExceptionHandler ofApplication = Thread.getDefaultUncaughtExceptionHandler();
        // Keep Ratis from ending the process if it cannot bind the port.
        ExitUtils.disableSystemExit();
        // Restore the application's handler, which loading Ratis's ExitUtils has replaced.
        Thread.setDefaultUncaughtExceptionHandler(ofApplication);
        SharedThreads.start(RaftHost::startTimers);
        var parameters = new Parameters();
        Appender.setClock(parameters, clock);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, _) ->
                        builder.permitKeepAliveTime(PeerNetwork.PING_SECONDS / 2, TimeUnit.SECONDS)
                                .addService(network.service())
                                .callExecutor(PeerNetwork::executorOf)
                                .intercept(
                                        new RaftInterceptor(
                                                id, machines::containsKey, this::division)));
        if (network.tls() != null) {
            GrpcConfigKeys.TLS.setConf(parameters, network.tls());
        }
        server =
                RaftServer.newBuilder()
                        .setServerId(RaftPeerId.valueOf(id))
                        .setProperties(
                                RaftSettings.properties(
                                        settings, settings.directory().resolve("node")))
                        .setParameters(parameters)
                        .setThreadGroup(threads)
                        .setStateMachineRegistry(
                                group -> Objects.requireNonNull(machines.get(group)))
                        .build();
        RaftSettings.afterServerIsBuilt(server.getProperties(), settings);
        try {
            server.start();
        } catch (ExitUtils.ExitException e) {
            ExitUtils.clear();
            server.getServerRpc().close();
            throw new IOException(
                    "cannot listen on the Raft port "
                            + settings.bind().getHostAddress()
                            + ":"
                            + settings.raftPort()
                            + ": "
                            + Problems.rootMessage(e),
                    e);
        }
        // Stop Ratis's JVM pause monitor, which polls and would close the server after a long
        // pause. It is not needed: a leader that was paused learns of its successor from the reply
        // to its next heartbeat.
        LogKVDivision.<JvmPauseMonitor>read(server, "pauseMonitor").stop();
    }

    /**
     * Starts all of Ratis's shared timer threads by scheduling empty tasks. Ratis starts one timer
     * thread per pending task, up to the pool size, and never stops them.
     */
    private static void startTimers() {
        for (int i = 0; i < TimeoutExecutor.MAXIMUM_POOL_SIZE; i++) {
            TimeoutExecutor.getInstance().onTimeout(TimeDuration.ONE_SECOND, () -> {}, _ -> {});
        }
    }

    /** Sets the callback that runs when a Ratis thread dies for lack of memory or threads. */
    public void onThreadDeath(Consumer<Throwable> action) {
        onThreadDeath = action;
    }

    /** Starts a group from its files. The Raft log must resume where the state machine ends. */
    public synchronized RaftGroup start(RaftDirectory directory, StateMachine state)
            throws IOException {
        RaftGroupId group = RaftGroupId.valueOf(directory.shard().group());
        var machine = new RatisStateMachine(state, caller, directory.voteFile());
        machines.put(group, machine);
        // Point the server's storage directory at this group's files. Ratis has no setting per
        // group, but reads this property whenever it starts a group.
        RaftServerConfigKeys.setStorageDir(
                server.getProperties(), List.of(directory.root().toFile()));
        try {
            LogKVDivision.add(server, group, machine);
        } finally {
            machines.remove(group);
        }
        return new RaftGroup(server, group, machine, caller);
    }

    /** Begins to open Ratis's connections to a voter, unless they are open. */
    public void connect(String id) {
        try {
            Object client =
                    ((GrpcServicesImpl) server.getServerRpc())
                            .getProxies()
                            .getProxy(RaftPeerId.valueOf(id));
            for (String field : List.of("channel", "hbChannel")) {
                LogKVDivision.<ManagedChannel>read(client, field).getState(true);
            }
        } catch (IOException e) {
            Problems.LOG.log(System.Logger.Level.DEBUG, "cannot connect to " + id, e);
        }
    }

    /** Replaces Ratis's connections to a node, in the background. */
    public void reconnect(String id) {
        Thread.startVirtualThread(() ->
                server.getServerRpc()
                        .handleException(
                                RaftPeerId.valueOf(id), new IOException("reconnect"), true));
    }

    /**
     * Closes the server, and waits until its port is free. The interrupt status is cleared
     * meanwhile, because Ratis does not wait for the shutdown on an interrupted thread.
     */
    @Override
    public void close() throws IOException {
        boolean wasInterrupted = Thread.interrupted();
        try {
            server.close();
            awaitFreePort();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits until the Raft port can be bound again. Netty reports its socket as closed before its
     * selector releases it. The wait is bounded, since another process may have taken the port.
     */
    private void awaitFreePort() {
        for (int i = 0; i < PORT_PAUSES_MAX; i++) {
            try (var _ = new ServerSocket(settings.raftPort(), 1, settings.bind())) {
                return;
            } catch (IOException _) {
                RetryException.pause();
            }
        }
    }

    private RaftServer.Division division(RaftGroupId group) throws IOException {
        return server.getDivision(group);
    }
}
