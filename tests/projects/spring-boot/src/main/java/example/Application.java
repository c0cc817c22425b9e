package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Runs a server and then a node, uses their ports, and checks that their threads end. */
@SpringBootApplication
public class Application {
    public static void main(String[] args) throws Exception {
        try (var _ = SpringApplication.run(Application.class)) {
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
            use(Path.of(args[0], "server"), ServerOptions.builder().port(0));
            awaitThreads(before);
            use(
                    Path.of(args[0], "node"),
                    ServerOptions.builder().clusterInit(1).port(freePort()).raftPort(freePort()));
            awaitThreads(before);
            if (Thread.getDefaultUncaughtExceptionHandler() != handler) {
                throw new AssertionError("the node has replaced the handler of uncaught exceptions");
            }
        }
        System.out.println("the server and the node work");
    }

    private static void use(Path directory, ServerOptions.Builder options) throws IOException {
        try (var server = LogKVServer.start(directory, options.httpPort(0).jsonType(true).build())) {
            server.execute("JSON.SET", "document", "$", "{ \"a\": [1] }");
            expect(server.address(), "JSON.GET document\r\nQUIT\r\n", "{\"a\":[1]}");
            server.execute("SET", "key", "stored");
            expect(server.address(), "GET key\r\nQUIT\r\n", "stored");
            InetSocketAddress http = server.httpAddress().orElseThrow();
            expect(http, "GET /metrics HTTP/1.0\r\n\r\n", "jvm_memory_used_bytes");
            expect(http, "GET /metrics HTTP/1.0\r\n\r\n", "logkv_");
            expect(http, "GET /status.json HTTP/1.0\r\n\r\n", "200 OK");
        }
    }

    private static void expect(InetSocketAddress address, String request, String part)
            throws IOException {
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            String reply = new String(socket.getInputStream().readAllBytes(), UTF_8);
            if (!reply.contains(part)) {
                throw new AssertionError(request + " got " + reply);
            }
        }
    }

    /** Shared threads may remain, but not with the application's class loader. */
    private static void awaitThreads(Set<Thread> before) throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread)
                    && thread.getContextClassLoader() == Application.class.getClassLoader()
                    && !thread.join(Duration.ofSeconds(20))) {
                throw new AssertionError(thread + " outlives the server");
            }
        }
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
