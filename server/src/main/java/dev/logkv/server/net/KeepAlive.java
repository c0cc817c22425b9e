package dev.logkv.server.net;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/**
 * TCP keepalive with Redis's timing, which closes a dead peer's connection after about twice the
 * idle time.
 */
final class KeepAlive {
    private static final int PROBES = 3;

    private KeepAlive() {}

    /**
     * Enables the probes, unless the time is 0. A system that lacks an option keeps its default.
     */
    static void enable(SocketChannel channel, int idleSeconds) {
        if (idleSeconds == 0) {
            return;
        }
        ChannelConfig config = channel.config();
        try {
            config.setOption(ChannelOption.SO_KEEPALIVE, true);
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idleSeconds);
            config.setOption(
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                    Math.max(1, idleSeconds / PROBES));
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
        } catch (ChannelException _) {
            // Ignore it. Some systems refuse options after a connection reset, and the first read
            // will report that reset.
        }
    }
}
