package dev.logkv.server.net;

import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.resp.Text;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Moves bytes between a socket and its {@link Receiver}: the server's client object, or on an I/O
 * thread, a relay to that object. Confined to the socket's thread.
 */
public final class SocketTransport extends ChannelInboundHandlerAdapter implements Transport {
    private static final System.Logger LOG = System.getLogger(SocketTransport.class.getName());

    /**
     * Output is handed to Netty one part of this size at a time, so that its progress is reported,
     * and its memory released, as it is sent. Netty's TLS handler would report several parts only
     * together.
     */
    static final int PIECE_BYTES = 64 << 10;

    /**
     * How long input is discarded after the last reply. Closing a socket with unread input resets
     * the connection, and the client would then miss the error reply that explains the disconnect.
     */
    private static final long LINGER_SECONDS = 5;

    /** A stopping server closes a connection that has sent nothing for this long. */
    private static final long QUIET_MILLIS = 50;

    /**
     * The number of connections that are accepted beyond the client limit, only to be sent an error
     * and closed.
     */
    private static final int REFUSED_CONNECTIONS_MAX = 64;

    private final DuplexChannel channel;
    private final Function<Transport, Receiver> connector;

    /** The full parts that wait for the write in progress. */
    private final ArrayDeque<ByteBuf> fullPieces = new ArrayDeque<>(0);

    private @Nullable Receiver client;
    private @Nullable ByteBuf piece;
    private int piecesInFlight;
    private boolean isProbing;
    private boolean closing;
    private boolean inputEnded;
    private boolean hasRead;

    private SocketTransport(DuplexChannel channel, Function<Transport, Receiver> connector) {
        this.channel = channel;
        this.connector = connector;
    }

    /**
     * Binds an address.
     *
     * @param clients supplies the client limit and the keep-alive time for new connections
     * @param connector registers a connection, on the server's loop
     */
    public static Listener listen(
            SocketThreads threads,
            InetSocketAddress address,
            @Nullable Tls tls,
            Clients clients,
            Function<Transport, Receiver> connector) {
        return new Listener(
                threads.server(),
                threads.group(),
                address,
                tls,
                () -> clients.countMax() + REFUSED_CONNECTIONS_MAX,
                channel -> {
                    if (channel instanceof SocketChannel tcp) {
                        tcp.config().setAllowHalfClosure(true);
                        KeepAlive.enable(tcp, clients.keepAliveSeconds());
                    }
                    channel.pipeline()
                            .addLast(
                                    new SocketTransport(
                                            channel,
                                            socket -> threads.connect(channel, socket, connector)));
                });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        client = connector.apply(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf input = (ByteBuf) message;
        hasRead = true;
        try {
            if (client != null && !closing) {
                byte[] bytes = new byte[input.readableBytes()];
                input.readBytes(bytes);
                client.received(bytes);
            }
        } finally {
            input.release();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent
                || (event instanceof SslCloseCompletionEvent notify && notify.isSuccess())) {
            endInput();
        } else if (event == Listener.Stop.EVENT) {
            stop();
        }
    }

    /** Handles the peer's half-close, which is TCP's FIN or TLS's close_notify. */
    private void endInput() {
        inputEnded = true;
        if (channel.isOutputShutdown() || isHandshaking()) {
            abort();
        } else if (client != null && !closing) {
            client.inputEnded();
        }
    }

    private void stop() {
        if (isHandshaking()) {
            abort();
        } else {
            finishOutput(this::closeWhenQuiet);
        }
    }

    private boolean isHandshaking() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls != null && !tls.handshakeFuture().isSuccess();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        for (ByteBuf next = takePiece(); next != null; next = takePiece()) {
            next.release();
        }
        closing = true;
        if (client != null) {
            client.closed();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // Set the flag first, in case the following calls throw.
        closing = true;
        var _ = ((SupervisedLoop) channel.eventLoop()).reportIfShortage(cause);
        LOG.log(
                cause instanceof IOException || cause.getCause() instanceof SSLException
                        ? System.Logger.Level.DEBUG
                        : System.Logger.Level.WARNING,
                () -> "closing the connection from " + remoteAddress() + ": " + cause);
        abort();
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
        for (int done = 0; done < count && !closing; ) {
            if (piece == null) {
                piece = channel.alloc().ioBuffer(Math.min(count - done, PIECE_BYTES));
            }
            int part = Math.min(count - done, PIECE_BYTES - piece.writerIndex());
            piece.writeBytes(bytes, from + done, part);
            done += part;
            if (piece.writerIndex() == PIECE_BYTES) {
                fullPieces.add(piece);
                piece = null;
                flush();
            }
        }
    }

    /**
     * Sends the buffered output, unless an earlier write is still in progress. While the socket is
     * full, output accumulates in the current part. Otherwise each small message would retain a
     * buffer and a promise, which the limits for output do not count.
     */
    @Override
    public void flush() {
        while (piecesInFlight == 0 && sendPiece()) {
            // The socket has taken the part at once.
        }
    }

    /** Removes and returns the oldest buffered output, or returns null if there is none. */
    private @Nullable ByteBuf takePiece() {
        if (!fullPieces.isEmpty()) {
            return fullPieces.remove();
        }
        ByteBuf last = piece;
        piece = null;
        return last;
    }

    /** Writes the oldest buffered output, and returns false if there is none. */
    private boolean sendPiece() {
        ByteBuf output = takePiece();
        if (output == null) {
            return false;
        }
        int bytes = output.readableBytes();
        piecesInFlight++;
        ChannelFuture written = channel.writeAndFlush(output);
        if (written.isDone()) {
            sent(written, bytes);
        } else {
            written.addListener(_ -> sentLater(written, bytes));
            scheduleProbe();
        }
        return true;
    }

    /**
     * Retries a blocked write once a second. Linux reports a socket as writable only when a third
     * of its buffer is free, which takes a slow reader a minute. The server would take it for
     * paused.
     */
    private void scheduleProbe() {
        if (!isProbing && piecesInFlight > 0 && channel instanceof AbstractNioChannel socket) {
            Runnable probe =
                    () -> {
                        isProbing = false;
                        if (socket.isActive()) {
                            socket.unsafe().forceFlush();
                            scheduleProbe();
                        }
                    };
            var _ = channel.eventLoop().schedule(probe, 1, TimeUnit.SECONDS);
            isProbing = true;
        }
    }

    /**
     * Calls {@link #sent} from a listener, and passes any exception to the pipeline, because Netty
     * would only log it.
     */
    private void sentLater(ChannelFuture written, int bytes) {
        try {
            sent(written, bytes);
            flush();
        } catch (RuntimeException | Error e) {
            channel.pipeline().fireExceptionCaught(e);
        }
    }

    private void sent(ChannelFuture written, int bytes) {
        piecesInFlight--;
        if (!written.isSuccess()) {
            var _ = ((SupervisedLoop) channel.eventLoop()).reportIfShortage(written.cause());
            // Close the connection, because the peer would get later output with a part missing.
            abort();
        } else if (client != null) {
            client.sent(bytes);
        }
    }

    @Override
    public void setReading(boolean reading) {
        channel.config().setAutoRead(reading);
    }

    @Override
    public void close() {
        finishOutput(this::linger);
    }

    /**
     * Sends all output, half-closes the connection and runs {@code then}. If the peer has already
     * half-closed its side, closes the connection fully instead.
     */
    private void finishOutput(Runnable then) {
        while (sendPiece()) {
            // The close follows the last part.
        }
        closing = true;
        setReading(true);
        if (channel.isOutputShutdown()) {
            then.run();
            return;
        }
        Runnable halfClose =
                () -> {
                    if (inputEnded) {
                        abort();
                    } else {
                        var _ = channel.shutdownOutput();
                        then.run();
                    }
                };
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(_ -> {
                    SslHandler tls = channel.pipeline().get(SslHandler.class);
                    if (tls == null) {
                        halfClose.run();
                    } else {
                        tls.closeOutbound().addListener(_ -> halfClose.run());
                    }
                });
    }

    private void linger() {
        Future<?> timer =
                channel.eventLoop().schedule(this::abort, LINGER_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> timer.cancel(false));
    }

    /**
     * Closes the connection once no input has arrived for {@link #QUIET_MILLIS}. It does not wait
     * for the peer to close, because an idle client may not be watching its socket.
     */
    private void closeWhenQuiet() {
        hasRead = false;
        Runnable check =
                () -> {
                    if (hasRead) {
                        closeWhenQuiet();
                    } else {
                        abort();
                    }
                };
        var _ = channel.eventLoop().schedule(check, QUIET_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void abort() {
        closing = true;
        Listener.abort(channel);
    }

    @Override
    public String remoteAddress() {
        return channel instanceof SocketChannel tcp
                ? Listener.format(tcp.remoteAddress())
                : localAddress();
    }

    @Override
    public String localAddress() {
        return channel instanceof SocketChannel tcp
                ? Listener.format(tcp.localAddress())
                : Text.utf8(channel.localAddress() + ":0");
    }

    @Override
    public boolean isUnixSocket() {
        return !(channel instanceof SocketChannel);
    }

    @Override
    public boolean isInProcess() {
        return false;
    }
}
