package dev.logkv.cli.migrate;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Relays connections to a port on loopback, and interferes once, when a client sends a text. */
public final class Proxy implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final AtomicBoolean hasFired = new AtomicBoolean();
    private final int serverPort;
    private final String text;
    private final Runnable action;
    private final boolean hangsUp;
    private volatile String hidden = "";

    /**
     * Starts listening.
     *
     * @param action runs before the text is forwarded
     * @param hangsUp whether the connection then ends, as soon as the server replies
     */
    public Proxy(int serverPort, String text, Runnable action, boolean hangsUp) throws IOException {
        this.serverPort = serverPort;
        this.text = text;
        this.action = action;
        this.hangsUp = hangsUp;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    /** Replaces a word with blanks in everything that passes from now on. */
    public void hide(String word) {
        hidden = word;
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                var isCut = new AtomicBoolean();
                relay(client, server, chunk -> inspect(chunk, isCut));
                relay(server, client, _ -> !isCut.get());
            }
        } catch (IOException _) {
            // It was closed.
        }
    }

    private boolean inspect(String chunk, AtomicBoolean isCut) {
        if (chunk.contains(text) && !hasFired.getAndSet(true)) {
            action.run();
            isCut.set(hangsUp);
        }
        return true;
    }

    private void relay(Socket from, Socket to, Predicate<String> passes) {
        Thread.ofPlatform().daemon().start(() -> copy(from, to, passes));
    }

    private void copy(Socket from, Socket to, Predicate<String> passes) {
        byte[] buffer = new byte[64 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            int count;
            while ((count = from.getInputStream().read(buffer)) > 0
                    && passes.test(new String(buffer, 0, count, StandardCharsets.ISO_8859_1))) {
                String chunk = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
                String shown =
                        hidden.isEmpty()
                                ? chunk
                                : chunk.replace(hidden, " ".repeat(hidden.length()));
                to.getOutputStream().write(shown.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException _) {
            // The other direction has closed both sockets.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
