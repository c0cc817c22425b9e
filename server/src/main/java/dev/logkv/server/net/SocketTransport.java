package dev.logkv.server.net;

import dev.logkv.server.executor.Client;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.executor.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects a socket to its {@link Client}. Confined to the event loop. */
final class SocketTransport extends ChannelInboundHandlerAdapter implements Transport {

    enum Event {
        /** The server stops, so all output must be handed to Netty. */
        STOPPING
    }

    private static final System.Logger LOG = System.getLogger(SocketTransport.class.getName());

    /**
     * Output is handed to Netty in pieces of this size, so that memory is released as it is sent.
     */
    private static final int PIECE_BYTES = 64 << 10;

    /**
     * How long input is discarded after the last reply. Closing a socket with unread input resets
     * the connection, and the client would then miss the error that explains it.
     */
    private static final long LINGER_SECONDS = 5;

    private final SocketChannel channel;
    private final Executor executor;
    private @Nullable Client client;
    private @Nullable ByteBuf piece;
    private int piecesInFlight;
    private boolean closing;
    private boolean inputEnded;

    SocketTransport(SocketChannel channel, Executor executor) {
        this.channel = channel;
        this.executor = executor;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        client = executor.connect(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf input = (ByteBuf) message;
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
        if (event == Event.STOPPING) {
            sendPiece();
        } else if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            if (channel.isOutputShutdown()) {
                abort();
            } else if (client != null) {
                client.inputEnded();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (piece != null) {
            piece.release();
            piece = null;
        }
        closing = true;
        if (client != null) {
            client.closed();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.log(
                cause instanceof IOException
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
                sendPiece();
            }
        }
    }

    /**
     * While the socket is full, output accumulates in the current piece. Otherwise each small
     * message would retain a buffer and a promise, which the limits for output do not count.
     */
    @Override
    public void flush() {
        if (piecesInFlight == 0) {
            sendPiece();
        }
    }

    private void sendPiece() {
        ByteBuf output = piece;
        if (output == null) {
            return;
        }
        piece = null;
        int bytes = output.readableBytes();
        piecesInFlight++;
        ChannelFuture written = channel.writeAndFlush(output);
        if (written.isDone()) {
            sent(written, bytes);
        } else {
            written.addListener(_ -> sent(written, bytes));
        }
    }

    private void sent(ChannelFuture written, int bytes) {
        piecesInFlight--;
        if (!written.isSuccess()) {
            abort(); // later output must not follow a gap
        } else if (client != null) {
            client.sent(bytes);
            flush();
        }
    }

    @Override
    public void setReading(boolean reading) {
        channel.config().setAutoRead(reading);
    }

    @Override
    public void close() {
        sendPiece();
        closing = true;
        setReading(true);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> linger());
    }

    private void linger() {
        if (inputEnded) {
            abort();
            return;
        }
        var _ = channel.shutdownOutput();
        Future<?> timer =
                channel.eventLoop().schedule(this::abort, LINGER_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> timer.cancel(false));
    }

    @Override
    public void abort() {
        closing = true;
        var _ = channel.close();
    }

    @Override
    public String remoteAddress() {
        return Listener.format(channel.remoteAddress());
    }

    @Override
    public String localAddress() {
        return Listener.format(channel.localAddress());
    }

    @Override
    public boolean isInProcess() {
        return false;
    }
}
