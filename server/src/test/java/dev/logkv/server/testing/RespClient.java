package dev.logkv.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.resp.Text;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A blocking client for tests, which renders replies as compact text that keeps their types: {@code
 * +OK}, {@code -ERR ...}, {@code :1}, a bulk string as it is, {@code nil} and {@code *nil}, {@code
 * [a, b]}, and for RESP3 {@code _}, {@code ,1.5}, {@code %[k, v]}, {@code ~[a]} and {@code
 * >[message, ...]}. Strings have one character per byte.
 */
public final class RespClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    public RespClient(InetSocketAddress address) {
        this(connect(address));
    }

    public RespClient(Socket socket) {
        this.socket = socket;
        try {
            socket.setSoTimeout(TIMEOUT_MILLIS);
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

    /** Runs a command until its reply meets a condition, for state that another thread changes. */
    public String runUntil(String command, Predicate<String> condition) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        String reply = run(command);
        for (; !condition.test(reply); reply = run(command)) {
            assertThat(System.nanoTime() - deadline)
                    .as("%s still replies %s", command, reply)
                    .isNegative();
        }
        return reply;
    }

    /** Buffers a command, which {@link #flush} or {@link #read} sends. */
    public RespClient send(Object... arguments) {
        var request = new StringBuilder("*").append(arguments.length).append("\r\n");
        for (Object argument : arguments) {
            String text = argument instanceof byte[] bytes ? Text.of(bytes) : argument.toString();
            request.append('$').append(text.length()).append("\r\n").append(text).append("\r\n");
        }
        return sendRaw(request.toString());
    }

    /** Buffers bytes as they are. */
    public RespClient sendRaw(String bytes) {
        try {
            out.write(Text.bytes(bytes));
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
            return parse();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command that returns an aggregate, and returns its elements as text. */
    public List<String> list(Object... arguments) {
        Object reply = send(arguments).readTree();
        assertThat(reply).isInstanceOf(Aggregate.class);
        return ((Aggregate) reply).elements().stream().map(Object::toString).toList();
    }

    public Socket socket() {
        return socket;
    }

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

    private Object parse() throws IOException {
        int first = in.read();
        if (first < 0) {
            return "closed";
        }
        char type = (char) first;
        String line = line();
        if (type == '$' || type == '=') {
            int length = Integer.parseInt(line);
            return length < 0 ? "nil" : bulk(length);
        }
        if ("*%~>".indexOf(type) < 0) {
            return type + line;
        }
        int count = Integer.parseInt(line) * (type == '%' ? 2 : 1);
        var elements = new ArrayList<Object>();
        while (elements.size() < count) {
            elements.add(parse());
        }
        return count < 0 ? "*nil" : new Aggregate(type, elements);
    }

    private String bulk(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readNBytes(bytes, 0, length); // line() reports an early end of the stream
        return Text.of(bytes).concat(line());
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\r'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the stream ends inside a reply");
            }
            line.append((char) next);
        }
        if (in.read() != '\n') {
            throw new AssertionError("no line feed after " + line);
        }
        return line.toString();
    }

    private static Socket connect(InetSocketAddress address) {
        try {
            return new Socket(address.getAddress(), address.getPort());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
