package dev.logkv.server.net;

import dev.logkv.server.connection.Transport;
import io.netty.channel.Channel;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects a client on the server's event loop to a {@link SocketTransport} on an I/O thread, by
 * passing the calls of each to the other in order. Its non-final fields are confined to the
 * server's loop. The fields of {@link SocketEnd} are confined to the I/O thread.
 *
 * <p>For backpressure, a relayed call to stop reading would reach the I/O thread too late. Instead,
 * the I/O thread pauses the socket after each window of input, and the server's loop resumes it if
 * the client wants more.
 */
final class RelayTransport implements Transport {

    /** A socket is paused once this much has been read since it was last resumed. */
    private static final int WINDOW_BYTES = 64 << 10;

    /** The output buffer's minimum size, which fits a short message written in several parts. */
    private static final int PIECE_BYTES_MIN = 128;

    private static final byte[] EMPTY = {};

    private final Transport socket;
    private final IoThread thread;
    private final Consumer<Throwable> closeForFailure;
    private final Consumer<Throwable> clientFailed;
    private final String remoteAddress;
    private final String localAddress;
    private final SocketEnd socketEnd = new SocketEnd();

    /** The bytes that the socket has sent, but that are not yet reported to the receiver. */
    private final AtomicLong sentBytes = new AtomicLong();

    private @Nullable Receiver client;
    private byte[] piece = EMPTY;
    private int pieceBytes;
    private boolean wantsInput = true;
    private boolean isPaused;
    private boolean closing;

    private RelayTransport(Channel channel, Transport socket, IoThread thread) {
        this.socket = socket;
        this.thread = thread;
        closeForFailure = channel.pipeline()::fireExceptionCaught;
        clientFailed =
                cause -> {
                    // Ignore all further input, because the failure may have lost part of the
                    // stream.
                    closing = true;
                    closeForFailure.accept(cause);
                };
        remoteAddress = socket.remoteAddress();
        localAddress = socket.localAddress();
    }

    /**
     * Returns the receiver for a new socket, on its I/O thread.
     *
     * @param connector registers the connection, on the server's loop
     */
    static Receiver connect(
            Channel channel,
            Transport socket,
            IoThread thread,
            Function<Transport, Receiver> connector) {
        var relay = new RelayTransport(channel, socket, thread);
        relay.toServer(() -> relay.client = connector.apply(relay), 0);
        return relay.socketEnd;
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
        for (int done = 0; done < count && !closing; ) {
            int part = Math.min(count - done, SocketTransport.PIECE_BYTES - pieceBytes);
            if (pieceBytes + part > piece.length) {
                int doubled =
                        Math.clamp(2L * piece.length, PIECE_BYTES_MIN, SocketTransport.PIECE_BYTES);
                piece = Arrays.copyOf(piece, Math.max(pieceBytes + part, doubled));
            }
            System.arraycopy(bytes, from + done, piece, pieceBytes, part);
            pieceBytes += part;
            done += part;
            if (pieceBytes == SocketTransport.PIECE_BYTES) {
                flush();
            }
        }
    }

    @Override
    public void flush() {
        byte[] output = piece;
        int count = pieceBytes;
        if (count > 0) {
            piece = EMPTY;
            pieceBytes = 0;
            toSocket(
                    () -> {
                        socket.write(output, 0, count);
                        socket.flush();
                    },
                    output.length);
        }
    }

    @Override
    public boolean catchUp() {
        thread.awaitOutput();
        return reportSent();
    }

    @Override
    public void setReading(boolean reading) {
        wantsInput = reading;
        resumeIfWanted();
    }

    @Override
    public void close() {
        flush();
        closing = true;
        toSocket(socket::close, 0);
    }

    @Override
    public void abort() {
        discardOutput();
        toSocket(socket::abort, 0);
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public String localAddress() {
        return localAddress;
    }

    @Override
    public boolean isUnixSocket() {
        return socket.isUnixSocket();
    }

    @Override
    public boolean isInProcess() {
        return false;
    }

    private void deliver(byte[] input, boolean endsWindow) {
        if (client != null && !closing) {
            client.received(input);
            isPaused |= endsWindow;
            resumeIfWanted();
        }
    }

    private void resumeIfWanted() {
        if (isPaused && wantsInput) {
            isPaused = false;
            toSocket(socketEnd::resume, 0);
            thread.signal(); // the next window is read while this one runs
        }
    }

    private void endInput() {
        if (client != null && !closing) {
            client.inputEnded();
        }
    }

    private boolean reportSent() {
        long bytes = sentBytes.getAndSet(0);
        if (client != null && bytes > 0) {
            client.sent(bytes);
        }
        return bytes > 0;
    }

    private void reportClosed() {
        discardOutput();
        if (client != null) {
            client.closed();
        }
    }

    private void discardOutput() {
        closing = true;
        piece = EMPTY;
        pieceBytes = 0;
    }

    private void toSocket(Runnable task, int bytes) {
        thread.toSockets(task, bytes, closeForFailure);
    }

    private void toServer(Runnable task, int bytes) {
        thread.toServer(task, bytes, clientFailed);
    }

    /** What the socket reports to, on the I/O thread. */
    private final class SocketEnd implements Receiver {
        private long windowBytes;

        @Override
        public void received(byte[] bytes) {
            // Only the read that crosses the limit ends the window, because TLS may deliver further
            // records after the socket is paused.
            boolean endsWindow =
                    windowBytes < WINDOW_BYTES && windowBytes + bytes.length >= WINDOW_BYTES;
            windowBytes += bytes.length;
            if (endsWindow) {
                socket.setReading(false);
            }
            toServer(() -> deliver(bytes, endsWindow), bytes.length);
            thread.throttleInput();
        }

        @Override
        public void inputEnded() {
            toServer(RelayTransport.this::endInput, 0);
        }

        @Override
        public void sent(long bytes) {
            if (sentBytes.getAndAdd(bytes) == 0) {
                toServer(RelayTransport.this::reportSent, 0);
            }
        }

        @Override
        public void closed() {
            toServer(RelayTransport.this::reportClosed, 0);
        }

        private void resume() {
            windowBytes = 0;
            socket.setReading(true);
        }
    }
}
