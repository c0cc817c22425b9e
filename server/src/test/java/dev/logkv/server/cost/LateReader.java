package dev.logkv.server.cost;

import dev.logkv.server.connection.Transport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.Function;

/**
 * A connection whose client reads as late as possible: only when the event loop has nothing left to
 * do. The client's read runs the {@link ManualLoop}, and the network buffers nothing.
 */
final class LateReader extends Socket {
    private final ManualLoop loop;
    private final ByteArrayOutputStream requests = new ByteArrayOutputStream();
    private final Queue<byte[]> unflushed = new ArrayDeque<>();
    private final Queue<byte[]> flushed = new ArrayDeque<>();
    private final Transport.Receiver server;
    private boolean isServerReading = true;

    LateReader(ManualLoop loop, Function<Transport, Transport.Receiver> connector) {
        this.loop = loop;
        server = connector.apply(new ServerEnd());
    }

    @Override
    public OutputStream getOutputStream() {
        return requests;
    }

    @Override
    public InputStream getInputStream() {
        return new Replies();
    }

    @Override
    public void setSoTimeout(int millis) {
        // There is no real socket to configure.
    }

    @Override
    public void setTcpNoDelay(boolean isOn) {
        // There is no real socket to configure.
    }

    /** Runs the server until it can continue only if the client reads, or has replied. */
    private void awaitOutput() {
        while (true) {
            loop.runUntilIdle();
            if (isServerReading && requests.size() > 0) {
                server.received(requests.toByteArray());
                requests.reset();
            } else if (flushed.isEmpty()) {
                loop.runForeignTask();
            } else {
                return;
            }
        }
    }

    private final class Replies extends InputStream {
        private ByteArrayInputStream piece = new ByteArrayInputStream(new byte[0]);

        @Override
        public int read() {
            return nextPiece().read();
        }

        @Override
        public int read(byte[] target, int from, int count) {
            return nextPiece().read(target, from, count);
        }

        private ByteArrayInputStream nextPiece() {
            while (piece.available() == 0) {
                awaitOutput();
                piece = new ByteArrayInputStream(flushed.remove());
                server.sent(piece.available());
            }
            return piece;
        }
    }

    private final class ServerEnd implements Transport {
        @Override
        public void write(byte[] bytes, int from, int count) {
            if (count > 0) {
                unflushed.add(Arrays.copyOfRange(bytes, from, from + count));
            }
        }

        @Override
        public void flush() {
            flushed.addAll(unflushed);
            unflushed.clear();
        }

        @Override
        public void setReading(boolean reading) {
            isServerReading = reading;
        }

        @Override
        public void close() {
            abort();
        }

        @Override
        public void abort() {
            throw new AssertionError("the server has closed the connection");
        }

        @Override
        public String remoteAddress() {
            return "127.0.0.1:0";
        }

        @Override
        public String localAddress() {
            return remoteAddress();
        }

        @Override
        public boolean isInProcess() {
            return false; // such a client's large replies would not be streamed
        }
    }
}
