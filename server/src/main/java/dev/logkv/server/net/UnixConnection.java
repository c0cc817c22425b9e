package dev.logkv.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.FileRegion;
import io.netty.channel.nio.AbstractNioByteChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;

/**
 * An accepted connection of a Unix socket. Netty's own channel for it ignores {@code
 * ALLOW_HALF_CLOSURE}, so a client that ends its output after its requests, as {@code socat} does,
 * would lose the replies.
 */
final class UnixConnection extends AbstractNioByteChannel implements DuplexChannel {
    /**
     * A handler of the listening socket that replaces each accepted channel before its
     * registration.
     */
    static final class Acceptor extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            var socket = (SocketChannel) ((AbstractNioChannel) accepted).unsafe().ch();
            context.fireChannelRead(new UnixConnection(context.channel(), socket));
        }
    }

    private final SocketChannel socket;
    private final SocketAddress address;
    private final ChannelConfig config =
            new DefaultChannelConfig(this) {
                @Override
                protected void autoReadCleared() {
                    clearReadPending();
                }
            };

    // Confined to the channel's event loop, like the methods that shut it down.
    private boolean inputEnded;
    private boolean outputEnded;

    private UnixConnection(Channel listener, SocketChannel socket) {
        super(listener, socket);
        this.socket = socket;
        address = listener.localAddress();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isActive() {
        return socket.isOpen();
    }

    @Override
    public boolean isInputShutdown() {
        return inputEnded || !isActive();
    }

    @Override
    public boolean isOutputShutdown() {
        return outputEnded || !isActive();
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown() && isOutputShutdown();
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        inputEnded = true;
        clearReadPending();
        return promise.setSuccess();
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        ((AbstractUnsafe) unsafe()).shutdownOutput(promise);
        return promise;
    }

    @Override
    public ChannelFuture shutdown() {
        return close();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        return close(promise);
    }

    @Override
    protected void doBeginRead() throws Exception {
        if (!inputEnded) {
            super.doBeginRead();
        }
    }

    @Override
    protected int doReadBytes(ByteBuf buffer) throws IOException {
        int room = buffer.writableBytes();
        unsafe().recvBufAllocHandle().attemptedBytesRead(room);
        int count = buffer.writeBytes(socket, room);
        if (count < 0 && !inputEnded) {
            var _ = shutdownInput();
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
        return Math.max(count, 0);
    }

    @Override
    protected int doWriteBytes(ByteBuf buffer) throws IOException {
        return buffer.readBytes(socket, buffer.readableBytes());
    }

    @Override
    protected long doWriteFileRegion(FileRegion region) throws IOException {
        return region.transferTo(socket, region.transferred());
    }

    @Override
    protected void doShutdownOutput() throws IOException {
        outputEnded = true;
        socket.shutdownOutput();
    }

    @Override
    protected void doClose() throws IOException {
        socket.close();
    }

    @Override
    protected void doDisconnect() throws IOException {
        doClose();
    }

    @Override
    protected SocketAddress localAddress0() {
        return address;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return address;
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("already connected");
    }

    @Override
    protected boolean doConnect(SocketAddress remote, SocketAddress local) {
        throw new UnsupportedOperationException("already connected");
    }

    @Override
    protected void doFinishConnect() {
        throw new UnsupportedOperationException("already connected");
    }
}
