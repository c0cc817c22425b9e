package dev.logkv.cli.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Queue;

/** Finds free ports for cluster nodes, whose ports must be known before they start. */
public final class FreePorts {

    private FreePorts() {}

    /** Returns currently free ports. They are distinct, as each stays bound until all are found. */
    public static Queue<Integer> find(InetAddress address, int count) throws IOException {
        if (count == 0) {
            return new ArrayDeque<>();
        }
        try (var socket = new ServerSocket(0, 1, address)) {
            Queue<Integer> ports = find(address, count - 1);
            ports.add(socket.getLocalPort());
            return ports;
        }
    }
}
