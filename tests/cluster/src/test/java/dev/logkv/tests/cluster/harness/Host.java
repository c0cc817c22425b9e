package dev.logkv.tests.cluster.harness;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The machine of one node. Closing it releases its ports.
 *
 * @param port for clients; the Raft port is the next one
 * @param around a command that executes the java command, which is appended, without forking
 * @param settings the {@link NodeMain} settings that a node needs there
 */
public record Host(
        String address,
        int port,
        Path directory,
        List<String> around,
        Map<String, String> settings,
        Closeable reservation) {

    /** Below every system's ephemeral ports, so that no client takes a stopped node's port. */
    private static final int PORT_MIN = 20_000;

    /** A block has the client, Raft and HTTP ports, and one that reserves it against other JVMs. */
    private static final int BLOCK_PORTS = 4;

    private static final int BLOCKS = 2_000;

    /** Returns a host with free ports on the loopback interface. */
    public static Host onLoopback(Path directory) {
        long first = ProcessHandle.current().pid() * 16;
        IOException last = null;
        for (int i = 0; i < BLOCKS; i++) {
            int port = PORT_MIN + (int) ((first + i) % BLOCKS) * BLOCK_PORTS;
            try {
                return new Host("127.0.0.1", port, directory, List.of(), Map.of(), reserve(port));
            } catch (IOException e) {
                last = e;
            }
        }
        throw new UncheckedIOException("no free block of ports", last);
    }

    public int raftPort() {
        return port + 1;
    }

    /** Returns a free port, which a node uses if its settings say so. */
    public int httpPort() {
        return port + 2;
    }

    private static ServerSocket reserve(int port) throws IOException {
        ServerSocket reservation = bind(port + BLOCK_PORTS - 1);
        try {
            for (int i = 0; i < BLOCK_PORTS - 1; i++) {
                bind(port + i).close();
            }
            return reservation;
        } catch (IOException e) {
            reservation.close();
            throw e;
        }
    }

    private static ServerSocket bind(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"));
    }
}
