package dev.logkv.server.net;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Starts and stops event loops of one thread each. */
public final class EventLoops {
    /** The thread stack size: large, since scripts recurse deeply. Unused pages take no memory. */
    private static final long STACK_BYTES = 8 << 20;

    private EventLoops() {}

    public static SupervisedLoop start(String threadName) {
        return (SupervisedLoop) new Group(1, threadName).next();
    }

    private static ThreadFactory threads(String threadName) {
        return new DefaultThreadFactory(threadName) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                return new FastThreadLocalThread(threadGroup, task, name, STACK_BYTES);
            }
        };
    }

    /** Runs the loop's queued tasks, closes its sockets, and waits for it to end. */
    public static void stop(EventLoopGroup loops) {
        var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        // Wait for each loop, because the group's own future would need a new thread to complete.
        loops.forEach(loop -> loop.terminationFuture().awaitUninterruptibly());
    }

    /** A group of {@link SupervisedLoop}s. */
    static class Group extends MultiThreadIoEventLoopGroup {
        Group(int count, String threadName) {
            super(count, threads(threadName), NioIoHandler.newFactory(OrderedSelector.PROVIDER));
        }

        @Override
        protected IoEventLoop newChild(
                Executor threads, IoHandlerFactory handlers, Object... arguments) {
            return new SupervisedLoop(this, threads, handlers);
        }
    }
}
