package dev.logkv.cli.migrate;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.server.client.Endpoint;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.PushConsumerChain;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.RedisInputStream;

/**
 * A connection to one server. It is Jedis's plain connection, which never resends a command, with a
 * limit on the bytes of replies. After any exception, it must be closed.
 */
final class Node implements AutoCloseable {

    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int INPUT_BUFFER_BYTES = 32 << 10;

    private static final Pattern TEMPORARY =
            Pattern.compile("(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|UNKNOWN|LOADING|BUSY|MASTERDOWN)\\b");

    /** Errors that every further key would get too. */
    private static final Pattern FATAL =
            Pattern.compile(
                    "(DISKFULL|MISCONF|IOERR|READONLY|NOREPLICAS|DENIED|OOM command not allowed)\\b");

    private final Login login;
    private final String name;
    private final Socket socket = new Socket();
    private final MeteredInput input;
    private final Wire wire;
    private final InputStream unmetered;
    private @Nullable RespInput raw;
    private int database;
    private @Nullable Outage failedSend;

    /** Connects and authenticates. */
    Node(Login login, Endpoint endpoint, Duration timeout) {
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
            unmetered = secured.getInputStream();
            input = new MeteredInput(unmetered);
            wire = new Wire(secured, new RedisInputStream(input, INPUT_BUFFER_BYTES));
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
    void select(int index) {
        if (index != database) {
            send(List.of(Request.keyless("SELECT", index)));
            receive(1, ElementLimit.BYTES_MAX).getFirst().check();
            database = index;
        }
    }

    /** Sends a pipeline. If that fails, {@link #receive} throws. */
    void send(List<Request> requests) {
        try {
            requests.forEach(request -> wire.sendCommand(request.arguments()));
            wire.flush();
        } catch (JedisConnectionException e) {
            failedSend = broken(e);
        }
    }

    /**
     * Reads replies. An {@link Outage} is thrown only after the last one.
     *
     * @throws Refusal if they have more than about this many bytes
     */
    List<Reply> receive(int count, long bytesMax) {
        if (failedSend != null) {
            throw failedSend;
        }
        input.count = 0;
        input.limit = bytesMax;
        List<Reply> replies = new ArrayList<>(count);
        Outage outage = null;
        for (int i = 0; i < count; i++) {
            try {
                replies.add(new Reply(wire.getUnflushedObject()));
            } catch (JedisDataException e) {
                try {
                    replies.add(new Reply(refusal(String.valueOf(e.getMessage()))));
                } catch (Outage temporary) {
                    outage = Objects.requireNonNullElse(outage, temporary);
                }
            } catch (JedisConnectionException e) {
                throw broken(e);
            } catch (OutOfMemoryError _) {
                // Jedis allocates a string's announced length before it reads any of it.
                throw tooLarge();
            }
        }
        if (outage != null) {
            throw outage;
        }
        return replies;
    }

    /** Returns the bytes that the last {@link #receive} has read. */
    long receivedBytes() {
        return input.count;
    }

    /** Returns the input itself, to be used instead of {@link #receive} for a whole pipeline. */
    RespInput raw() {
        if (raw == null) {
            raw = new RespInput(unmetered::read);
        }
        return raw;
    }

    void setTimeout(Duration timeout) throws IOException {
        socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    }

    /** Returns an error reply that concerns one command, and throws for any other. */
    Refusal refusal(String error) {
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

    Outage broken(Exception e) {
        String cause = Objects.requireNonNullElse(e.getCause(), e).getMessage();
        return new Outage("the connection to " + name + " failed: " + cause, e);
    }

    private static Refusal tooLarge() {
        return new Refusal(
                "an element needs a reply of more than %s, a sixth of this command's heap; raise -Xmx in LOGKV_JAVA_OPTIONS"
                        .formatted(Humanize.bytes(ElementLimit.BYTES_MAX)),
                true);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // Every write that counts has been acknowledged.
        }
    }

    private static final class Wire extends Connection {
        private final RedisInputStream input;

        Wire(Socket socket, RedisInputStream input) {
            super(() -> socket);
            this.input = input;
        }

        @Override
        protected Object protocolRead(RedisInputStream unmetered, PushConsumerChain pushes) {
            return super.protocolRead(input, pushes);
        }

        @Override
        public void flush() {
            super.flush();
        }
    }

    private static final class MeteredInput extends FilterInputStream {
        long count;
        long limit;

        MeteredInput(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (count > limit) {
                throw tooLarge();
            }
            int read = in.read(buffer, offset, length);
            count += Math.max(read, 0);
            return read;
        }
    }
}
