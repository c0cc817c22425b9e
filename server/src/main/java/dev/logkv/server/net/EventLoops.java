package dev.logkv.server.net;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;

/** Starts and stops event loops of one thread each. */
public final class EventLoops {
    private EventLoops() {}

    public static EventLoop start(String threadName) {
        return new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory(threadName),
                        NioIoHandler.newFactory(OrderedSelector.PROVIDER))
                .next();
    }

    /** Runs the loop's queued tasks, closes its sockets, and waits for it to end. */
    public static void stop(EventLoop loop) {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
