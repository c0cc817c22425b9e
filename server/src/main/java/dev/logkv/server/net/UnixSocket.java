package dev.logkv.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * The file of a Unix socket. Netty deletes it when the socket is closed.
 *
 * @param mode its permissions, as for {@code chmod}
 */
public record UnixSocket(Path file, int mode) {
    private static final int MODE_MAX = 0777;

    // The bits of a file's type in its mode, and their value for a socket.
    private static final int TYPE_MASK = 0170000;
    private static final int TYPE_SOCKET = 0140000;

    /**
     * Throws {@link IllegalArgumentException} if the mode or the path is invalid, as far as that
     * can be checked before binding.
     */
    public UnixSocket {
        if (mode < 0 || mode > MODE_MAX) {
            throw new IllegalArgumentException(
                    "the Unix socket's mode is "
                            + Integer.toOctalString(mode)
                            + " in octal; must be at most 777");
        }
        if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            throw new IllegalArgumentException(
                    "a Unix socket needs a system with Unix permissions");
        }
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IllegalArgumentException(
                    "the Unix socket " + file + " must be in an existing, writable directory");
        }
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !isSocket(file)) {
            throw new IllegalArgumentException(file + " exists, and is not a socket");
        }
    }

    /** Binds the socket, which must not accept connections yet, and sets its permissions. */
    Channel bind(ServerBootstrap bootstrap) throws IOException {
        deleteIfStale();
        ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        ChannelFactory<ServerChannel> factory = () -> new NioServerDomainSocketChannel(socket);
        ChannelFuture bound =
                bootstrap
                        .channelFactory(factory)
                        .handler(new UnixConnection.Acceptor())
                        .bind(UnixDomainSocketAddress.of(file))
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        try {
            restrict(socket);
        } catch (IOException e) {
            bound.channel().close().awaitUninterruptibly();
            throw e;
        }
        return bound.channel();
    }

    /**
     * Deletes a socket file that a killed server has left behind. The file counts as stale only if
     * a connection attempt is refused.
     */
    private void deleteIfStale() throws IOException {
        if (!isSocket(file)) {
            return;
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(file));
            throw new IOException("another server listens there");
        } catch (ConnectException _) {
            Files.delete(file);
        }
    }

    /**
     * Sets the socket file's permissions. Java binds and listens in one step, so clients may
     * already have connected under the default permissions. If those were wider, the early
     * connections are closed.
     */
    private void restrict(ServerSocketChannel socket) throws IOException {
        int writable = modeOf(file) & 0222;
        Files.setAttribute(file, "unix:mode", mode);
        if ((writable & ~mode) != 0) {
            for (SocketChannel early = socket.accept(); early != null; early = socket.accept()) {
                early.close();
            }
        }
    }

    private static boolean isSocket(Path file) {
        try {
            return (modeOf(file) & TYPE_MASK) == TYPE_SOCKET;
        } catch (IOException _) {
            // The file is absent, or has a problem that binding will report.
            return false;
        }
    }

    private static int modeOf(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    }
}
