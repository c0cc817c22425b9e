package dev.logkv.server.net;

import dev.logkv.server.executor.Executor;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The listening socket of the Redis protocol, and the connections that it has accepted. */
public final class Listener {

    /** Enough for a fleet of clients that reconnect at once. The kernel may lower it. */
    private static final int BACKLOG = 4096;

    /** How long a stopping server waits for clients to read their last replies. */
    private static final long DRAIN_SECONDS = 2;

    private final Channel socket;
    private final ChannelGroup connections;

    /**
     * Binds an address and starts to accept connections.
     *
     * @throws UncheckedIOException if the address cannot be bound
     */
    public Listener(EventLoop loop, InetSocketAddress address, Executor executor) {
        var accepted = new DefaultChannelGroup(loop);
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        accepted.add(channel);
                                        channel.pipeline()
                                                .addLast(new SocketTransport(channel, executor));
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String message =
                    "cannot listen on " + format(address) + ": " + bound.cause().getMessage();
            throw new UncheckedIOException(message, new IOException(message, bound.cause()));
        }
        this.socket = bound.channel();
        this.connections = accepted;
    }

    /** Formats an address as {@code host:port}, with an IPv6 host in brackets. */
    public static String format(@Nullable InetSocketAddress address) {
        return address == null
                ? "?:0"
                : NetUtil.toSocketAddressString(
                        address.getAddress() == null
                                ? address.getHostString()
                                : NetUtil.toAddressString(address.getAddress()),
                        address.getPort());
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) socket.localAddress();
    }

    public void stopAccepting() {
        socket.close().awaitUninterruptibly();
    }

    /** Closes all connections, after a bounded wait for their output to be sent. */
    public void closeConnections() {
        connections.forEach(
                channel ->
                        channel.pipeline().fireUserEventTriggered(SocketTransport.Event.STOPPING));
        connections
                .writeAndFlush(Unpooled.EMPTY_BUFFER)
                .awaitUninterruptibly(DRAIN_SECONDS, TimeUnit.SECONDS);
        connections.close().awaitUninterruptibly();
    }
}
