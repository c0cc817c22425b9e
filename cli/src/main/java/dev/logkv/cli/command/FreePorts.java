package dev.logkv.cli.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Queue;

/** Finds ports for the nodes that a command starts, which must know theirs in advance. */
public final class FreePorts {

    private FreePorts() {}

    /** Returns ports of an address that are free now. They are bound at once, so they differ. */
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
