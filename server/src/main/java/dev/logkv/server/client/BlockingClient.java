package dev.logkv.server.client;

import dev.logkv.LogKV;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A blocking RESP2 connection for commands whose arguments and replies are text. Not thread-safe.
 *
 * <p>An {@link UncheckedIOException} means that the connection failed, so that a new one may
 * succeed. An {@link IllegalStateException} means that the server refuses, or is no Redis server.
 */
public final class BlockingClient implements AutoCloseable {
    private static final int CONNECT_MILLIS = 3_000;
    private static final int LINE_BYTES_MAX = 64 << 10;

    private final Endpoint server;
    private final boolean isPlain;
    private final Socket transport = new Socket();
    private final InputStream in;
    private final OutputStream out;
    private boolean hasReplied;

    /**
     * Connects and authenticates.
     *
     * @param timeout the longest wait for a reply
     */
    public BlockingClient(
            Endpoint server, @Nullable Login login, @Nullable ClientTls tls, Duration timeout) {
        this.server = server;
        isPlain = tls == null;
        try {
            transport.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_MILLIS);
            transport.setSoTimeout(Math.toIntExact(timeout.toMillis()));
            transport.setTcpNoDelay(true);
            Socket socket = tls == null ? transport : tls.secure(transport, server);
            in = new BufferedInputStream(socket.getInputStream());
            out = socket.getOutputStream();
        } catch (IOException e) {
            throw failure(e);
        }
        if (login != null) {
            try {
                call(login.command());
            } catch (ErrorReply e) {
                close();
                throw e;
            }
        }
    }

    /**
     * Runs a command, and returns its status, integer or string as text, or null for nil.
     *
     * @throws ErrorReply if the reply is an error
     */
    public @Nullable String call(String... command) {
        return call(encode(command));
    }

    /** Runs a command like {@link #call(String...)}, whose arguments are any bytes. */
    public @Nullable String call(List<byte[]> command) {
        try {
            send(command);
            return readText(readLine());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Runs a command like {@link #call(String...)}, whose reply is an array of such values. */
    public List<@Nullable String> callForArray(String... command) {
        try {
            send(encode(command));
            String header = readLine();
            if (!header.startsWith("*")) {
                readText(header);
                throw unexpected(header);
            }
            int count = length(header);
            List<@Nullable String> elements = new ArrayList<>();
            while (elements.size() < count) {
                elements.add(readText(readLine()));
            }
            return elements;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        try {
            transport.close();
        } catch (IOException _) {
            // Every command has had its reply or its failure.
        }
    }

    private static List<byte[]> encode(String[] command) {
        return Stream.of(command).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
    }

    private void send(List<byte[]> command) throws IOException {
        var request = new ReplyBuffer(LogKV.BATCH_BYTES_MAX);
        request.bulks(command);
        out.write(request.toByteArray());
    }

    private @Nullable String readText(String header) throws IOException {
        return switch (header.isEmpty() ? ' ' : header.charAt(0)) {
            case '+', ':' -> header.substring(1);
            case '-' -> throw new ErrorReply(server, header.substring(1));
            case '$' -> readBulk(length(header));
            default -> throw unexpected(header);
        };
    }

    private @Nullable String readBulk(int length) throws IOException {
        if (length < 0) {
            return null;
        }
        byte[] content = in.readNBytes(length);
        readLine(); // fails if the content was cut short
        return new String(content, StandardCharsets.UTF_8);
    }

    private int length(String header) {
        if (!header.matches(".(-1|\\d{1,9})")) {
            throw unexpected(header);
        }
        return Integer.parseInt(header.substring(1));
    }

    private String readLine() throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException(
                        "it closed the connection"
                                + (isPlain && !hasReplied ? "; does it require TLS?" : ""));
            }
            if (line.size() == LINE_BYTES_MAX) {
                throw unexpected(line.toString(StandardCharsets.UTF_8));
            }
            line.write(next);
        }
        hasReplied = true;
        return line.toString(StandardCharsets.UTF_8).stripTrailing();
    }

    private IllegalStateException unexpected(String reply) {
        close();
        return new IllegalStateException(
                "%s is not the client port of a LogKV server: it replied '%s'"
                        .formatted(server, Text.excerpt(reply.getBytes(StandardCharsets.UTF_8))));
    }

    private RuntimeException failure(IOException cause) {
        close();
        if (cause instanceof SSLException && !(cause.getCause() instanceof IOException)) {
            return new IllegalStateException(
                    "TLS with " + server + " failed: " + tlsProblem(cause), cause);
        }
        String reason = cause instanceof UnknownHostException ? "unknown host" : cause.getMessage();
        String message = "cannot reach " + server + ": " + reason;
        return new UncheckedIOException(message, new IOException(message, cause));
    }

    private static String tlsProblem(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("PKIX path building")
                ? "its certificate is not from a trusted authority"
                : message;
    }
}
