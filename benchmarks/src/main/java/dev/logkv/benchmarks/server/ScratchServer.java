package dev.logkv.benchmarks.server;

import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * GET and SET on a map in this process, on a loopback port. The paced client warms up on it, so
 * that the measured server can be new. A connection's thread ends when its client closes it.
 */
final class ScratchServer implements Closeable {

    private static final int BACKLOG = 1_024;

    /** Some replies are sent in two parts, so that the client meets incomplete ones. */
    private static final int REQUESTS_PER_SPLIT = 17;

    private final ServerSocket listener;
    private final Filter filter;
    private final Map<String, String> values = new ConcurrentHashMap<>();
    private final AtomicInteger requests = new AtomicInteger();

    /** Returns what to send instead of the right reply. Requests are counted from 1. */
    interface Filter {
        String apply(int port, int request, String reply);
    }

    private ScratchServer(Filter filter) throws IOException {
        this.filter = filter;
        listener = new ServerSocket(0, BACKLOG, Server.address(0).getAddress());
    }

    static ScratchServer start(Filter filter) throws IOException {
        var server = new ScratchServer(filter);
        Thread.ofPlatform().daemon().start(server::accept);
        return server;
    }

    static String redirection(int port) {
        return "-MOVED 0 " + Server.HOST + ":" + port + "\r\n";
    }

    int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                Thread.ofPlatform().daemon().start(() -> serve(socket));
            }
        } catch (IOException _) {
            // The listener is closed. After any other failure, the client times out.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            var connection = new Connection(socket.getInputStream(), socket.getOutputStream());
            while (true) {
                String right = execute(connection.read().split(" ", -1));
                int request = requests.incrementAndGet();
                String reply = filter.apply(port(), request, right);
                byte[] bytes = reply.getBytes(StandardCharsets.ISO_8859_1);
                int cut = request % REQUESTS_PER_SPLIT == 0 ? request % (bytes.length + 1) : 0;
                socket.getOutputStream().write(bytes, 0, cut);
                socket.getOutputStream().write(bytes, cut, bytes.length - cut);
            }
        } catch (IOException _) {
            // The client has closed the connection, or notices that this side has.
        }
    }

    private String execute(String[] command) {
        if (command[0].equals("SET")) {
            values.put(command[1], "$" + command[2].length() + "\r\n" + command[2] + "\r\n");
            return "+OK\r\n";
        }
        return values.getOrDefault(command[1], "$-1\r\n");
    }
}
