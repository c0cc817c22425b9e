package dev.logkv.server.testing;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;

/** The main class of a {@link ChildServer}. Its arguments are a directory and a password. */
public final class ServerProgram {
    private ServerProgram() {}

    public static void main(String[] arguments) throws IOException {
        ServerOptions options =
                ServerOptions.builder()
                        .port(0)
                        .ioThreads(TestServer.IO_THREADS)
                        .password(arguments[1])
                        .jsonType(true)
                        .build();
        serve(LogKVServer.start(Path.of(arguments[0]), options));
    }

    /** Prints the port, and serves until standard input ends, so that no child outlives a test. */
    public static void serve(LogKVServer server) throws IOException {
        try (server) {
            System.out.println(server.address().getPort());
            System.in.readAllBytes();
        }
    }
}
