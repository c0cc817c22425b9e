package dev.logkv.server.http;

import dev.logkv.server.LogKVServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A minimal client of the HTTP port. */
final class Http {
    private Http() {}

    /** Returns the complete response, with its status line and headers. */
    static String get(LogKVServer server, String path) throws IOException {
        InetSocketAddress address = server.httpAddress().orElseThrow();
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
