package dev.logkv.server.client;

import dev.logkv.LogKV;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.ReplyReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A blocking RESP2 connection for commands whose arguments and replies are text. Not thread-safe.
 *
 * <p>An {@link UncheckedIOException} means that the connection failed, and reconnecting may help.
 * An {@link IllegalStateException} means that the server refused the client or its command, or is
 * not a Redis server.
 */
public final class BlockingClient implements AutoCloseable {
    private static final int CONNECT_MILLIS = 3_000;

    private final Endpoint server;
    private final boolean isPlain;
    private final Socket transport = new Socket();
    private final ReplyReader in;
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
            in = new ReplyReader(socket.getInputStream());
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

    /** Like {@link #call(String...)}, but with binary arguments. */
    public @Nullable String call(List<byte[]> command) {
        send(command);
        return text(next());
    }

    /** Runs a command with an array reply, and returns the elements as text (null for nil). */
    public List<@Nullable String> callForArray(String... command) {
        send(encode(command));
        ReplyReader.Type type = next();
        if (type == ReplyReader.Type.ERROR) {
            throw errorReply();
        }
        if (type != ReplyReader.Type.ARRAY && type != ReplyReader.Type.NIL) {
            throw unexpected();
        }
        List<@Nullable String> elements = new ArrayList<>();
        for (long left = in.number(); left > 0; left--) {
            elements.add(text(next()));
        }
        return elements;
    }

    @Override
    public void close() {
        try {
            transport.close();
        } catch (IOException _) {
            // Safe to ignore, because no command is in progress.
        }
    }

    private static List<byte[]> encode(String[] command) {
        return Stream.of(command).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
    }

    private void send(List<byte[]> command) {
        var request = new ReplyBuffer(LogKV.BATCH_BYTES_MAX);
        request.bulks(command);
        try {
            out.write(request.toByteArray());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private ReplyReader.Type next() {
        try {
            ReplyReader.Type type = in.next();
            hasReplied = true;
            return type;
        } catch (IllegalArgumentException _) {
            throw unexpected();
        } catch (UncheckedIOException e) {
            IOException cause = Objects.requireNonNull(e.getCause());
            throw failure(
                    cause instanceof EOFException && isPlain && !hasReplied
                            ? new EOFException(cause.getMessage() + "; does it require TLS?")
                            : cause);
        }
    }

    private @Nullable String text(ReplyReader.Type type) {
        return switch (type) {
            case STATUS, INTEGER, BULK -> in.text(StandardCharsets.UTF_8);
            case NIL -> null;
            case ERROR -> throw errorReply();
            case ARRAY, NULL, BOOLEAN, DOUBLE, BIG_NUMBER, VERBATIM, MAP, SET -> throw unexpected();
        };
    }

    private ErrorReply errorReply() {
        return new ErrorReply(server, in.text(StandardCharsets.UTF_8).stripTrailing());
    }

    private IllegalStateException unexpected() {
        close();
        return new IllegalStateException(
                "%s is not the client port of a LogKV server: it replied '%s'"
                        .formatted(server, Text.excerpt(in.bytes())));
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
