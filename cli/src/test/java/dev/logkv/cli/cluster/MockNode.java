package dev.logkv.cli.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A RESP server on a free loopback port that answers one connection at a time from a function. */
final class MockNode implements AutoCloseable {

    /** The commands other than {@code CLUSTER STATUS}, with their words joined by spaces. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    private final ServerSocket socket = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
    private volatile Supplier<String> status = () -> "";
    private volatile UnaryOperator<String> replies = _ -> "+OK";

    MockNode() throws IOException {
        Thread.ofPlatform().daemon().start(this::accept);
    }

    int port() {
        return socket.getLocalPort();
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    /** Sets the replies to {@code CLUSTER STATUS}, the last of which is repeated. */
    void reports(String... statuses) {
        var next = new AtomicInteger();
        status = () -> statuses[Math.min(next.getAndIncrement(), statuses.length - 1)];
    }

    /** Sets the encoded reply to other commands; null closes the port, as if the node had died. */
    void answers(UnaryOperator<String> replies) {
        this.replies = replies;
    }

    static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text;
    }

    private void accept() {
        while (!socket.isClosed()) {
            try (Socket client = socket.accept()) {
                serve(client);
            } catch (IOException _) {
                // The client or the port was closed.
            }
        }
    }

    private void serve(Socket client) throws IOException {
        var in =
                new BufferedReader(
                        new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
        for (String header = in.readLine(); header != null; header = in.readLine()) {
            List<String> words = new ArrayList<>();
            for (int i = Integer.parseInt(header.substring(1)); i > 0; i--) {
                in.readLine();
                words.add(in.readLine());
            }
            String reply = answer(String.join(" ", words));
            if (reply == null) {
                close();
                return;
            }
            client.getOutputStream().write((reply + "\r\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private String answer(String request) {
        if (request.equals("CLUSTER STATUS")) {
            String text = status.get();
            return text.startsWith("-") ? text : bulk(text);
        }
        requests.add(request);
        return replies.apply(request);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
