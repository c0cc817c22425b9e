package dev.logkv.server;

import dev.logkv.server.command.CommandTable;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.lane.Backend;
import dev.logkv.server.node.Node;
import dev.logkv.server.testing.TestServer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A standalone server without ports, on an event loop and transports that a test supplies. Its
 * clock is the test's and its rounds have no time limit, so its work does not depend on the
 * machine.
 */
public final class PortlessServer implements AutoCloseable {
    private static final ServerOptions OPTIONS = ServerOptions.defaults();

    private final Core core;

    /**
     * Prepares a server, which runs nothing until {@link #start}.
     *
     * @param memoryBytes the heap size from which the server derives its limits
     */
    public PortlessServer(Backend backend, ScheduledExecutorService loop, long memoryBytes) {
        this(
                backend,
                loop,
                memoryBytes,
                InstantSource.fixed(Instant.ofEpochMilli(TestServer.START_MILLIS)));
    }

    /** Prepares a server whose clock the test advances. */
    public PortlessServer(
            Backend backend, ScheduledExecutorService loop, long memoryBytes, InstantSource clock) {
        Node node =
                Node.create(
                        loop,
                        null,
                        null,
                        Limits.of(OPTIONS.limits().clientsMax(), memoryBytes, Long.MAX_VALUE, 0),
                        OPTIONS.newDiskBound(),
                        clock,
                        OPTIONS.users());
        core = new Core(node, backend, null);
        CoreTest.declareCommands(core);
    }

    /** Returns the command table of any standalone server. Its handlers cannot run. */
    public static CommandTable declaredCommands() {
        return Commands.inspect(false);
    }

    /** Returns this server's command table, to which a test may add rows before the start. */
    public CommandTable commands() {
        return core.commands();
    }

    public Node node() {
        return core.node();
    }

    public void start() {
        core.start();
    }

    /** Registers a connection. Call this on the event loop. */
    public Transport.Receiver connect(Transport transport) {
        return core.connect(transport);
    }

    /** Waits for the server's threads. The event loop must run no further task. */
    @Override
    public void close() {
        core.close();
    }
}
