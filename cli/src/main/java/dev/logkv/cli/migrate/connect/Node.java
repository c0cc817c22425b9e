package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.server.client.Endpoint;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A RESP2 connection to one server. Unlike a client library, it limits the bytes of replies before
 * it allocates them, and never resends a command. After any exception, it must be closed.
 */
public final class Node implements AutoCloseable {

    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int OUTPUT_BUFFER_BYTES = 64 << 10;

    /** The maximum nesting depth of a reply: ample for real replies, and safe for the stack. */
    private static final int DEPTH_MAX = 32;

    /** Strings up to this size are always read onto the heap, never into a temporary file. */
    private static final int UNMAPPED_BYTES_MAX = 1024;

    private static final Pattern TEMPORARY =
            Pattern.compile("(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|UNKNOWN|LOADING|BUSY|MASTERDOWN)\\b");

    /** Matches errors that abort the migration, because every later key would fail too. */
    private static final Pattern FATAL =
            Pattern.compile(
                    "(DISKFULL|MISCONF|IOERR|READONLY|NOREPLICAS|DENIED|OOM command not allowed)\\b");

    /** The connection's input, exposed so that callers can read the replication stream. */
    public final RespInput input;

    private final Login login;
    private final String name;
    private final Socket socket = new Socket();
    private final OutputStream output;
    private int database;

    /** A deferred failure, which {@link #receive} throws after reading the available replies. */
    private @Nullable Outage outage;

    /** The position of the input up to which the current replies may be held on the heap. */
    private long heapEnd;

    /** Connects and authenticates. */
    public Node(Login login, Endpoint endpoint, Duration timeout) {
        this.login = login;
        name = "the " + login.side + " " + endpoint;
        try {
            int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
            socket.connect(
                    new InetSocketAddress(endpoint.host(), endpoint.port()),
                    Math.min(millis, CONNECT_MILLIS_MAX));
            socket.setSoTimeout(millis);
            socket.setTcpNoDelay(true);
            Socket secured = login.tls == null ? socket : login.tls.secure(socket, endpoint);
            input = new RespInput(secured.getInputStream()::read);
            output = new BufferedOutputStream(secured.getOutputStream(), OUTPUT_BUFFER_BYTES);
            authenticate();
        } catch (IOException e) {
            close();
            String cause = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
            throw new Outage("cannot connect to " + name + ": " + cause, e);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void authenticate() {
        if (login.user == null && login.password == null) {
            return;
        }
        Request request = Request.keyless("AUTH");
        if (login.user != null) {
            request.add(login.user);
        }
        send(List.of(request.add(Objects.requireNonNullElse(login.password, ""))));
        // The server's text is not shown: the error for an unknown command repeats its arguments.
        if (receive(1, ElementLimit.BYTES_MAX).getFirst().refusal() != null) {
            throw CommandFailure.unusable(
                    name
                            + " refuses the user or the password; check "
                            + login.passwordSources()
                            + ", and the USER@ of the URL");
        }
    }

    /** Makes later commands use a database. */
    public void select(int index) {
        if (index != database) {
            send(List.of(Request.keyless("SELECT", index)));
            receive(1, ElementLimit.BYTES_MAX).getFirst().check();
            database = index;
        }
    }

    /** Sends a pipeline. If that fails, {@link #receive} throws. */
    public void send(List<Request> requests) {
        try {
            for (Request request : requests) {
                request.writeTo(output);
            }
            output.flush();
        } catch (IOException e) {
            outage = broken(e);
        }
    }

    /**
     * Reads replies. An {@link Outage} is thrown only after the last one.
     *
     * @throws Refusal if the replies exceed about {@code bytesMax} bytes
     */
    public List<Reply> receive(int count, long bytesMax) {
        return receive(count, bytesMax, null);
    }

    /**
     * Reads replies. If an arena is given, strings that exceed {@code bytesMax} are written to
     * temporary files and mapped into the arena, instead of being refused.
     */
    public List<Reply> receive(int count, long bytesMax, @Nullable Arena arena) {
        if (outage != null) {
            throw outage;
        }
        heapEnd = input.position() + bytesMax;
        List<Reply> replies = new ArrayList<>(count);
        try {
            while (replies.size() < count) {
                replies.add(new Reply(readValue(0, arena)));
            }
        } catch (IOException e) {
            throw broken(e);
        }
        if (outage != null) {
            throw outage;
        }
        return replies;
    }

    private @Nullable Object readValue(int depth, @Nullable Arena arena) throws IOException {
        if (arena == null && input.position() > heapEnd) {
            throw tooLarge();
        }
        String line = input.line();
        char marker = line.isEmpty() || depth > DEPTH_MAX ? ' ' : line.charAt(0);
        return switch (marker) {
            case '+' -> line.substring(1).getBytes(StandardCharsets.ISO_8859_1);
            case '-' -> readError(line.substring(1));
            case ':' -> RespInput.number(marker, line);
            case '$' -> readString(RespInput.number(marker, line), arena);
            case '*' -> readArray(RespInput.number(marker, line), depth, arena);
            default -> throw new IOException(RespInput.unexpected(line).getMessage());
        };
    }

    private @Nullable Refusal readError(String error) {
        try {
            return refusal(error);
        } catch (Outage e) {
            outage = Objects.requireNonNullElse(outage, e);
            return null;
        }
    }

    private @Nullable Object readString(long length, @Nullable Arena arena) throws IOException {
        if (length < 0) {
            return null;
        }
        if (length <= Math.max(UNMAPPED_BYTES_MAX, heapEnd - input.position())) {
            return input.string(length);
        }
        if (arena == null) {
            throw tooLarge();
        }
        try (FileChannel file = Spool.temporaryFile()) {
            input.string(length, part -> Spool.write(file, part));
            return Spool.map(file, arena);
        }
    }

    private @Nullable Object readArray(long count, int depth, @Nullable Arena arena)
            throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        while (elements.size() < count) {
            elements.add(readValue(depth + 1, arena));
        }
        return count < 0 ? null : elements;
    }

    public void setTimeout(Duration timeout) throws IOException {
        socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    }

    /**
     * Converts an error reply to a {@link Refusal} if it concerns only one command. Throws {@link
     * Outage} for a transient error, and {@link CommandFailure} for a fatal one.
     */
    public Refusal refusal(String error) {
        String message = name + " replies: " + error;
        // At its memory limit, Redis refuses to queue even the reads of a transaction.
        boolean isSourceFull =
                login.side.equals("source") && error.startsWith("OOM command not allowed");
        if (isSourceFull || TEMPORARY.matcher(error).lookingAt()) {
            throw new Outage(message, null);
        }
        if (error.startsWith("NOAUTH")) {
            throw CommandFailure.unusable(
                    name + " needs a password; use " + login.passwordSources());
        }
        if (FATAL.matcher(error).lookingAt()) {
            throw CommandFailure.unusable(message);
        }
        return new Refusal(message, error.startsWith("OOM"));
    }

    public Outage broken(IOException e) {
        return new Outage("the connection to " + name + " failed: " + e.getMessage(), e);
    }

    private static Refusal tooLarge() {
        return new Refusal(
                "an element needs a reply of more than %s, a sixth of this command's heap; %s"
                        .formatted(Humanize.bytes(ElementLimit.BYTES_MAX), ElementLimit.REMEDY),
                true);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // Harmless: the migration relies only on writes that were already acknowledged.
        }
    }
}
