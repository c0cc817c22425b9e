package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Chooses the ports of servers. A port stays unbound until its server has started, so it must be
 * one that the kernel gives to no other socket: outside the ephemeral range. Thread-safe.
 */
public final class Ports {
    private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    /** Most services have lower ports. */
    private static final int FIRST = 10_000;

    private static final int LAST = 65_535;

    /** The ports that were not yet chosen, in random order, so that two runs choose others. */
    private static final Deque<Integer> UNUSED = new ArrayDeque<>();

    private Ports() {}

    /** Returns a free port that this process has not chosen before. */
    public static synchronized int next() throws IOException {
        if (UNUSED.isEmpty()) {
            UNUSED.addAll(outside(Files.readAllLines(EPHEMERAL_RANGE).getFirst()));
        }
        for (Integer port; (port = UNUSED.poll()) != null; ) {
            try {
                return bindable(port);
            } catch (BindException taken) {
                // Another program listens there.
            }
        }
        throw new IOException("no port is free outside the range in " + EPHEMERAL_RANGE);
    }

    /** Returns a port that the user has chosen, after checking that it is free. */
    static int chosen(int port) throws IOException {
        try {
            return bindable(port);
        } catch (BindException e) {
            throw new IllegalArgumentException(
                    "cannot use port " + port + ": " + e.getMessage() + "; change --first-port", e);
        }
    }

    /** Returns the shuffled ports outside a range, which is given as its first and last port. */
    static List<Integer> outside(String range) {
        String[] bounds = range.strip().split("\\s+", -1);
        int low = Integer.parseInt(bounds[0]);
        int high = Integer.parseInt(bounds[1]);
        List<Integer> ports =
                IntStream.rangeClosed(low > FIRST ? FIRST : high + 1, low > FIRST ? low - 1 : LAST)
                        .boxed()
                        .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(ports);
        return ports;
    }

    private static int bindable(int port) throws IOException {
        try (var socket = new ServerSocket()) {
            socket.bind(Server.address(port), 1);
            return port;
        }
    }
}
