package dev.logkv.benchmarks.server;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.StringJoiner;

/**
 * A blocking RESP2 client for ASCII data, with pipelining. A reply is read as text: an array is its
 * elements separated by spaces, and a null is {@value #NIL}. Error replies throw. Not thread-safe.
 */
public final class Connection implements Closeable {

    public static final String NIL = "(nil)";

    private static final int BUFFER_BYTES = 1 << 16;

    private final InputStream in;
    private final OutputStream out;
    private final StringBuilder unsent = new StringBuilder();

    /** An error reply, after which the connection can still be used. */
    public static final class ErrorReply extends IOException {
        private static final long serialVersionUID = 1;

        private final String text;

        ErrorReply(String text) {
            super("error reply: " + text);
            this.text = text;
        }

        public String[] words() {
            return text.split(" ");
        }
    }

    public Connection(InputStream in, OutputStream out) {
        this.in = new BufferedInputStream(in, BUFFER_BYTES);
        this.out = out;
    }

    public static Connection open(InetSocketAddress address, Duration timeout) throws IOException {
        var socket = new Socket();
        try {
            int millis = Math.toIntExact(timeout.toMillis());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(millis);
            socket.connect(address, millis);
            return new Connection(socket.getInputStream(), socket.getOutputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Runs a command and returns its reply. */
    public String call(String... command) throws IOException {
        send(command);
        flush();
        return read();
    }

    /** Runs a command whose reply must be an integer. */
    long number(String... command) throws IOException {
        return parse(command[0], call(command));
    }

    /** Returns the integer in a command's reply, and throws if there is none. */
    static long parse(String command, String reply) throws IOException {
        try {
            return Long.parseLong(reply);
        } catch (NumberFormatException e) {
            throw new IOException(command + " returned " + reply + "; expected an integer", e);
        }
    }

    /** Runs a command, and throws unless it has the expected reply. */
    public void expect(String expected, String... command) throws IOException {
        send(command);
        flush();
        expectReply(expected, command[0]);
    }

    /** Buffers a command until {@link #flush}. */
    public void send(String... command) {
        unsent.append('*').append(command.length).append("\r\n");
        for (String word : command) {
            unsent.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
    }

    public void flush() throws IOException {
        out.write(unsent.toString().getBytes(StandardCharsets.ISO_8859_1));
        unsent.setLength(0);
    }

    /** Reads the next reply, and throws unless it is the expected one. */
    void expectReply(String expected, String command) throws IOException {
        String reply = read();
        if (!reply.equals(expected)) {
            throw new IOException(command + " returned " + reply + "; expected " + expected);
        }
    }

    public String read() throws IOException {
        String line = readLine();
        String rest = line.substring(Math.min(1, line.length()));
        return switch (line.isEmpty() ? ' ' : line.charAt(0)) {
            case '+', ':' -> rest;
            case '-' -> throw new ErrorReply(rest);
            case '$' -> rest.equals("-1") ? NIL : readBulk(Integer.parseInt(rest));
            case '*' -> rest.equals("-1") ? NIL : readArray(Integer.parseInt(rest));
            default -> throw new IOException("malformed reply: " + line);
        };
    }

    @Override
    public void close() throws IOException {
        out.close();
    }

    private String readBulk(int length) throws IOException {
        String value = new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
        if (!readLine().isEmpty()) {
            throw new IOException("malformed reply: a bulk string exceeds its length");
        }
        return value;
    }

    private String readArray(int count) throws IOException {
        var elements = new StringJoiner(" ");
        for (int i = 0; i < count; i++) {
            elements.add(read());
        }
        return elements.toString();
    }

    private String readLine() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }
}
