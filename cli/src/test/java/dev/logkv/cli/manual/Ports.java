package dev.logkv.cli.manual;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Gives each port that the manual's examples use a free one in its place. Not thread-safe. */
final class Ports {
    private static final Pattern PORT = Pattern.compile("\\b(639|700)\\d\\b");
    private static final int RAFT_PORT_OFFSET = 10_000;

    /** Keeps both ports of a node below the ephemeral range, and apart from other builds. */
    private static int nextPort = 8_200 + (int) (ProcessHandle.current().pid() % 80) * 10;

    private final Map<String, String> ports = new HashMap<>();

    String replaceIn(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> ports.computeIfAbsent(port.group(), _ -> freePort()));
    }

    private static String freePort() {
        while (!isFree(nextPort) || !isFree(nextPort + RAFT_PORT_OFFSET)) {
            nextPort++;
        }
        return Integer.toString(nextPort++);
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
