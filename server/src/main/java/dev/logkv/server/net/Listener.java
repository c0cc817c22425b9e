package dev.logkv.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The listening sockets of a TCP port and an optional Unix socket, with their connections. Some
 * methods block on the listener's event loop, so do not use this class on that loop.
 */
public final class Listener {

    /** The event that tells a connection's handlers to finish their output and close. */
    enum Stop {
        EVENT
    }

    /** The accept backlog, sized for many clients reconnecting at once. The kernel may lower it. */
    public static final int BACKLOG = 4096;

    /** How long a stopping server waits for clients to read their last replies. */
    private static final long DRAIN_SECONDS = 2;

    /**
     * Makes each socket read take at least 16 KiB, if that much has arrived. By default, Netty
     * shrinks a quiet connection's buffer. A short pipeline would then take several reads, and
     * other clients' commands could run between them.
     */
    private static final RecvByteBufAllocator READS =
            new AdaptiveRecvByteBufAllocator(16 << 10, 16 << 10, 64 << 10).maxMessagesPerRead(16);

    private final List<Channel> sockets = new CopyOnWriteArrayList<>();
    private final EventLoop loop;
    private final ServerBootstrap bootstrap;
    private final InetSocketAddress address;
    private final ChannelGroup connections;

    /**
     * Binds an address. Connections wait in the backlog until {@link #startAccepting}.
     *
     * @param loop accepts the connections
     * @param connectionLoops serve the connections, and call {@code connectionsMax} and {@code
     *     protocol}
     * @param tls null for plain connections
     * @param connectionsMax returns the connection limit. Further connections are closed at once,
     *     so that they cannot use up the file descriptors that the store needs
     * @param protocol adds the handlers of a new connection
     * @throws UncheckedIOException if the address cannot be bound
     */
    public Listener(
            EventLoop loop,
            EventLoopGroup connectionLoops,
            InetSocketAddress address,
            @Nullable Tls tls,
            LongSupplier connectionsMax,
            Consumer<DuplexChannel> protocol) {
        this.loop = loop;
        var accepted = new DefaultChannelGroup(loop);
        ((SupervisedLoop) loop).onShortage(_ -> accepted.forEach(Listener::abort));
        var initializer =
                new ChannelInitializer<DuplexChannel>() {
                    @Override
                    protected void initChannel(DuplexChannel channel) {
                        if (accepted.size() >= connectionsMax.getAsLong()) {
                            abort(channel);
                            return;
                        }
                        accepted.add(channel);
                        if (tls != null && channel instanceof SocketChannel tcp) {
                            channel.pipeline()
                                    .addLast(tls.newHandler(channel, format(tcp.remoteAddress())));
                        }
                        protocol.accept(channel);
                    }
                };
        bootstrap =
                new ServerBootstrap()
                        .group(loop, connectionLoops)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.RECVBUF_ALLOCATOR, READS)
                        .childHandler(initializer);
        this.address = bind(address);
        this.connections = accepted;
    }

    /**
     * Binds the same port on another address too, before {@link #startAccepting}.
     *
     * @throws UncheckedIOException if it cannot be bound
     */
    public void listenAlso(InetAddress other) {
        bind(new InetSocketAddress(other, address.getPort()));
    }

    private InetSocketAddress bind(InetSocketAddress wanted) {
        ChannelFuture bound =
                bootstrap
                        .clone()
                        .channelFactory(socketsFor(wanted))
                        .bind(wanted)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw cannotListen(format(wanted), bound.cause());
        }
        sockets.add(bound.channel());
        return (InetSocketAddress) bound.channel().localAddress();
    }

    /**
     * Binds a Unix socket too, before {@link #startAccepting}. Its connections count toward the
     * same limit, and have no TLS.
     *
     * @throws UncheckedIOException if it cannot be bound
     */
    public void listenAlso(UnixSocket socket) {
        try {
            sockets.add(socket.bind(bootstrap.clone()));
        } catch (IOException e) {
            throw cannotListen(socket.file().toString(), e);
        }
    }

    /**
     * Checks that an address can be bound now.
     *
     * @throws UncheckedIOException if not
     */
    public static void checkFree(InetSocketAddress address) {
        try (var probe = new ServerSocket()) {
            probe.bind(address);
        } catch (IOException e) {
            throw cannotListen(format(address), e);
        }
    }

    private static UncheckedIOException cannotListen(String address, Throwable cause) {
        String message = "cannot listen on " + address + ": " + cause.getMessage();
        return new UncheckedIOException(message, new IOException(message, cause));
    }

    /**
     * Returns a factory of sockets in the address's protocol family. Without an explicit family,
     * the JDK would bind 0.0.0.0 to all IPv6 addresses too.
     */
    private static ChannelFactory<ServerChannel> socketsFor(InetSocketAddress address) {
        SocketProtocolFamily family =
                address.getAddress() instanceof Inet4Address
                        ? SocketProtocolFamily.INET
                        : SocketProtocolFamily.INET6;
        return () -> new NioServerSocketChannel(SelectorProvider.provider(), family);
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

    /** Closes a connection at once. An ordinary close under TLS would first wait for the output. */
    public static void abort(Channel channel) {
        // Close from the first handler's context, which bypasses that handler (TLS, if enabled).
        var first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    public InetSocketAddress address() {
        return address;
    }

    /**
     * Starts accepting connections, and re-enables accepting every second. Netty pauses after a
     * failed accept, and would never resume if it lacked the memory to schedule its own timer.
     */
    public void startAccepting() {
        Runnable accept = () -> sockets.forEach(socket -> socket.config().setAutoRead(true));
        accept.run();
        var _ = loop.scheduleWithFixedDelay(accept, 1, 1, TimeUnit.SECONDS);
    }

    public void stopAccepting() {
        sockets.forEach(socket -> socket.close().awaitUninterruptibly());
        sockets.clear();
    }

    /** Sends {@link Stop} to all connections, and waits a bounded time for them to close. */
    public void drainConnections() {
        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(Stop.EVENT));
        connections.newCloseFuture().awaitUninterruptibly(DRAIN_SECONDS, TimeUnit.SECONDS);
        connections.forEach(Listener::abort);
    }
}
