package dev.logkv.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The tests' blocking client, which shares no code with the server or its clients. It returns a
 * {@link Reply} or its text, and neither follows redirections nor retries. A broken connection or a
 * timeout is an {@link UncheckedIOException}. Not thread-safe.
 */
public final class RespClient implements AutoCloseable {
    /** Long enough for a large command on a busy machine. The watchdog catches hangs. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    public RespClient(InetSocketAddress address) {
        this(address, TIMEOUT);
    }

    /** Connects with a timeout, which also applies to each read. */
    public RespClient(InetSocketAddress address, Duration timeout) {
        this(connect(address, timeout), timeout);
    }

    public RespClient(Socket socket) {
        this(socket, TIMEOUT);
    }

    private RespClient(Socket socket, Duration timeout) {
        this.socket = socket;
        try {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream());
            out = new BufferedOutputStream(socket.getOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command whose arguments are separated by spaces, and returns its reply. */
    public String run(String command) {
        return call((Object[]) command.split(" "));
    }

    /** Runs a command and returns its reply. */
    public String call(Object... arguments) {
        send(arguments);
        return read();
    }

    /** Runs a command and returns its reply; see {@link #readReply}. */
    public Reply ask(Object... arguments) {
        return send(arguments).readReply();
    }

    /** Runs a command until its reply meets a condition, for state that another thread changes. */
    public String runUntil(String command, Predicate<String> condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String reply = run(command);
        for (; !condition.test(reply); reply = run(command)) {
            if (System.nanoTime() - deadline >= 0) {
                throw new AssertionError(command + " still replies " + reply);
            }
        }
        return reply;
    }

    /** Buffers a command, which {@link #flush} or the next read sends. */
    public RespClient send(Object... arguments) {
        var request = new StringBuilder("*").append(arguments.length).append("\r\n");
        for (Object argument : arguments) {
            String text =
                    argument instanceof byte[] bytes
                            ? new String(bytes, ISO_8859_1)
                            : argument.toString();
            request.append('$').append(text.length()).append("\r\n").append(text).append("\r\n");
        }
        return sendRaw(request.toString());
    }

    /** Buffers bytes as they are. */
    public RespClient sendRaw(String bytes) {
        try {
            out.write(bytes.getBytes(ISO_8859_1));
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the next reply or message as text, or {@code closed} at the end of the stream. */
    public String read() {
        return readTree().toString();
    }

    /** Returns several replies or messages as text. */
    public List<String> read(int count) {
        return Stream.generate(this::read).limit(count).toList();
    }

    /** Returns the next reply or message as a string or an {@link Aggregate}. */
    public Object readTree() {
        flush();
        try {
            int first = in.read();
            return first < 0 ? "closed" : parse((char) first).tree();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the next reply or message, and throws at the end of the stream. */
    public Reply readReply() {
        flush();
        return receive();
    }

    /** Like {@link #readReply}, but does not flush, so that another thread may send meanwhile. */
    public Reply receive() {
        try {
            return parse(next());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command that returns an aggregate, and returns its elements as text. */
    public List<String> list(Object... arguments) {
        Object reply = send(arguments).readTree();
        if (reply instanceof Aggregate aggregate) {
            return aggregate.elements().stream().map(Object::toString).toList();
        }
        throw new AssertionError("expected an aggregate, but got " + reply);
    }

    public Socket socket() {
        return socket;
    }

    /** Closes the connection. Any thread may call this, to end a read. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An array, map, set or push, with the type byte of the protocol. */
    public record Aggregate(char type, List<Object> elements) {
        @Override
        public String toString() {
            return (type == '*' ? "" : String.valueOf(type)) + elements;
        }
    }

    private Reply parse(char type) throws IOException {
        String line = line();
        if (type == '$' || type == '=') {
            int length = Integer.parseInt(line);
            return length < 0 ? new Reply('_', "nil") : new Reply('$', bulk(length));
        }
        if (Reply.AGGREGATE_TYPES.indexOf(type) < 0) {
            return new Reply(type, type == '_' ? type + line : line);
        }
        int count = Integer.parseInt(line) * (type == '%' ? 2 : 1);
        var elements = new ArrayList<Reply>();
        while (elements.size() < count) {
            elements.add(parse(next()));
        }
        return count < 0 ? new Reply('_', "*nil") : new Reply(type, "", elements);
    }

    private String bulk(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readNBytes(bytes, 0, length); // line() reports an early end of the stream
        return new String(bytes, ISO_8859_1).concat(line());
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (char next = next(); next != '\r'; next = next()) {
            line.append(next);
        }
        if (next() != '\n') {
            throw new AssertionError("no line feed after " + line);
        }
        return line.toString();
    }

    private char next() throws IOException {
        int next = in.read();
        if (next < 0) {
            throw new EOFException("the stream ends before the reply is complete");
        }
        return (char) next;
    }

    private static Socket connect(InetSocketAddress address, Duration timeout) {
        var socket = new Socket();
        try {
            socket.connect(address, (int) timeout.toMillis()); // closes the socket if it fails
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(address + ": " + e.getMessage(), e);
        }
    }
}
