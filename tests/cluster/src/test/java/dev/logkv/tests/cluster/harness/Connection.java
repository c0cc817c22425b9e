package dev.logkv.tests.cluster.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/**
 * A blocking connection to one node, which neither follows redirections nor retries. Not
 * thread-safe. A broken connection or a timeout is an {@link UncheckedIOException}.
 */
public final class Connection implements AutoCloseable {
    private final Socket socket = new Socket();
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private final DataInputStream in;

    /** Connects, and authenticates unless the password is empty. */
    public Connection(InetSocketAddress address, String password, Duration timeout) {
        try {
            socket.connect(address, (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            socket.setTcpNoDelay(true);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            if (!password.isEmpty()) {
                Reply reply = call("AUTH", password);
                if (reply.isError()) {
                    throw new IOException(reply.text());
                }
            }
        } catch (IOException | UncheckedIOException e) {
            close();
            throw new UncheckedIOException(new IOException(address + ": " + e.getMessage(), e));
        }
    }

    /** Runs a command whose arguments are separated by spaces, and returns its reply as text. */
    public String run(String command) {
        return call((Object[]) command.split(" ")).toString();
    }

    /** Runs a command. An argument is a byte array, or else is converted to a string. */
    public Reply call(Object... arguments) {
        return send(arguments).read();
    }

    /** Buffers a command, which {@link #flush} or {@link #read} sends. */
    public Connection send(Object... arguments) {
        line(("*" + arguments.length).getBytes(ISO_8859_1));
        for (Object argument : arguments) {
            byte[] bytes =
                    argument instanceof byte[] raw ? raw : argument.toString().getBytes(ISO_8859_1);
            line(("$" + bytes.length).getBytes(ISO_8859_1));
            line(bytes);
        }
        return this;
    }

    public void flush() {
        try {
            pending.writeTo(socket.getOutputStream());
            pending.reset();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends the buffered commands, and returns the next reply or message. */
    public Reply read() {
        flush();
        return receive();
    }

    /** Returns the next reply or message. Another thread may send meanwhile. */
    public Reply receive() {
        try {
            return Reply.read(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    private void line(byte[] bytes) {
        pending.writeBytes(bytes);
        pending.write('\r');
        pending.write('\n');
    }
}
