package dev.logkv.server.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Starts and stops event loops of one thread each. */
public final class EventLoops {
    /** Scripts recurse deeply. Only the pages that are used take memory. */
    private static final long STACK_BYTES = 8 << 20;

    private EventLoops() {}

    public static EventLoop start(String threadName) {
        return new MultiThreadIoEventLoopGroup(1, threads(threadName), handlers()).next();
    }

    static ThreadFactory threads(String threadName) {
        return new DefaultThreadFactory(threadName) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                return new FastThreadLocalThread(threadGroup, task, name, STACK_BYTES);
            }
        };
    }

    static IoHandlerFactory handlers() {
        return NioIoHandler.newFactory(OrderedSelector.PROVIDER);
    }

    /** Runs the loop's queued tasks, closes its sockets, and waits for it to end. */
    public static void stop(EventLoopGroup loop) {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
