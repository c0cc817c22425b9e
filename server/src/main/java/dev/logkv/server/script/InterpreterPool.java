package dev.logkv.server.script;

import dev.logkv.server.connection.Limits;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
import dev.logkv.server.spi.ScriptException;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A pool of interpreters for the shard threads, which grows on demand. Each interpreter compiles a
 * script when it first runs it. Scripts keep no state between runs, so any interpreter will do.
 * Thread-safe.
 */
final class InterpreterPool {
    /**
     * A pooled interpreter, used by one thread at a time. Closing the loan returns it to the pool.
     */
    final class Loan implements AutoCloseable {
        private final Interpreter interpreter = factory.get();
        private final ReplyBuffer replies = new ReplyBuffer(replyBytesMax, 64 << 10);

        /** The scripts that this interpreter has compiled, by SHA-1. */
        private final Map<String, Interpreter.Script> compiled = new HashMap<>();

        private long compiledBytes;
        private long seenFlushes = flushes.get();
        private long countedBytes;

        /**
         * Returns a script, and compiles it in this interpreter on first use. The event loop's
         * interpreter must already have compiled it successfully.
         *
         * @param bytes the compiled script's estimated memory
         */
        Interpreter.Script script(String sha, byte[] code, long bytes) {
            Interpreter.Script script = compiled.get(sha);
            if (script == null) {
                if (compiledBytes + bytes > shareBytes) {
                    clear();
                }
                try {
                    script = interpreter.compile(sha, code);
                } catch (ScriptException _) {
                    // Retry on the event loop. The script is valid, so compiling it hit a limit.
                    throw new Postponed(Reason.LOOP);
                }
                compiled.put(sha, script);
                compiledBytes += bytes;
            }
            return script;
        }

        ReplyBuffer replies() {
            replies.postponeAbove(shareBytes, Reason.LOOP);
            return replies;
        }

        @Override
        public void close() {
            if (seenFlushes != flushes.get()) {
                seenFlushes = flushes.get();
                clear();
            }
            long bytes = interpreter.usedBytes();
            usedBytes.addAndGet(bytes - countedBytes);
            countedBytes = bytes;
            idle.push(this);
        }

        private void clear() {
            compiled.values().forEach(Interpreter.Script::close);
            compiled.clear();
            compiledBytes = 0;
        }
    }

    private final Supplier<Interpreter> factory;
    private final int replyBytesMax;
    private final long shareBytes;
    private final Deque<Loan> idle = new ConcurrentLinkedDeque<>();
    private final AtomicLong flushes = new AtomicLong();
    private final AtomicLong usedBytes = new AtomicLong();

    InterpreterPool(Supplier<Interpreter> factory, Limits limits) {
        this.factory = factory;
        replyBytesMax = limits.commandBytesMax();
        shareBytes = limits.shareBytes();
    }

    Loan borrow() {
        Loan loan = idle.poll();
        return loan == null ? new Loan() : loan;
    }

    /** Makes each interpreter free its scripts after its next run. */
    void flush() {
        flushes.incrementAndGet();
    }

    /** Returns the native memory of all interpreters, as of their last runs. */
    long usedBytes() {
        return usedBytes.get();
    }

    /** Closes all interpreters. Must be called only after all loans have been returned. */
    void close() {
        idle.forEach(loan -> loan.interpreter.close());
        idle.clear();
    }
}
