package dev.logkv.server.spi;

import java.util.concurrent.CompletableFuture;

/**
 * Starts threads that the JDK or a library keeps for the whole process. If a server's thread
 * started them, they would inherit its class loader and thread group, and keep a closed application
 * in memory.
 */
public final class SharedThreads {
    private SharedThreads() {}

    /**
     * Runs a task that starts shared threads, and waits for it. The task runs on a new thread that
     * does not inherit the caller's context.
     */
    public static void start(Runnable task) {
        Thread.Builder thread = Thread.ofPlatform().inheritInheritableThreadLocals(false);
        CompletableFuture.runAsync(task, thread::start).join();
    }
}
