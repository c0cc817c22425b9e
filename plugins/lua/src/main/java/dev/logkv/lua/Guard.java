package dev.logkv.lua;

import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.ScriptException;
import dev.logkv.server.spi.Shortage;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the time and memory limits of a <em>run</em>, which is one execution or compilation of a
 * Lua script.
 *
 * <p>An abort installs {@code lua_error} as the hook for every instruction, call and return, so the
 * script cannot make another step. A watchdog thread does that at the deadline, which Lua allows:
 * {@code lua_sethook} is made for signal handlers. The watchdog keeps reinstalling the hook until
 * the run ends, because the script's thread may overwrite the hook at the same time.
 *
 * <p>Before the deadline, the watchdog regularly <i>interrupts</i> a long run: the next {@link
 * #check} calls {@link Interpreter.Invocation#whileRunning}. A hook makes running Lua code call
 * {@code check} too.
 *
 * <p>Lua 5.1 cannot collect garbage when an allocation fails. So a full collection is run whenever
 * half of the remaining memory has been used.
 */
final class Guard implements AutoCloseable {
    /**
     * The bytes that Java code may allocate in Lua's heap between two checks of the memory limit.
     */
    private static final int CHECK_BYTES = 64 << 10;

    /**
     * The heap growth that triggers a full collection after a run. {@link #finish} lowers this
     * threshold for a small memory limit, and raises it for a large heap.
     */
    private static final int GARBAGE_BYTES_MAX = 8 << 20;

    /** The most registers that a Lua function can have. */
    private static final int REGISTERS_MAX = 250;

    // The watchdog's polling interval. It is the minimum during a run, and backs off towards the
    // maximum while no script runs.
    private static final long WATCH_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long WATCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /**
     * The cap on the time limit for compiling a script or loading a function library. The cap is
     * needed because clients cannot kill these operations.
     */
    private static final long COMPILE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Stands for "no limit". It is small enough that adding to it cannot overflow. */
    private static final long UNLIMITED = Long.MAX_VALUE / 4;

    private final long main;
    private final Interpreter.Limits limits;
    private final long timeNanos;
    private final long memoryBytes;
    private final MemorySegment defaultAllocator;
    private final long limitedAllocator;
    private final long stepHook;
    private final Thread watchdog;

    private volatile @Nullable Throwable failure;

    /**
     * The script's elapsed time when the watchdog asked to interrupt it. It is 0 once {@link
     * #check} has handled that request, or if there is none.
     */
    private volatile long interruptedNanos;

    // The script's thread writes the next four fields, under this object's lock.
    private long running; // the Lua thread that executes, or 0 between runs
    private long startNanos;
    private Interpreter.@Nullable Invocation invocation; // null unless a script runs
    private boolean isLoading;

    /** The heap's smallest size between runs since the last full collection. */
    private long settledBytes = UNLIMITED;

    private long ceilingBytes = UNLIMITED;
    private long collectAtBytes = UNLIMITED;
    private long uncheckedBytes;

    Guard(long main, Interpreter.Limits limits, Arena arena) {
        this.main = main;
        this.limits = limits;
        timeNanos = Math.min(TimeUnit.NANOSECONDS.convert(limits.time()), UNLIMITED);
        memoryBytes = Math.min(limits.memoryBytes(), UNLIMITED);
        defaultAllocator = MemorySegment.ofAddress(Native.call(Api.GETALLOCF, main, 0));
        limitedAllocator = Native.callback(MethodHandles.lookup(), this, "allocate", 4, arena);
        stepHook = Native.callback(MethodHandles.lookup(), this, "onStep", 1, arena);
        Runnable inspect = Shortage.guard(this::inspect, this::abort);
        watchdog =
                Thread.ofPlatform()
                        .name("logkv-script-watchdog")
                        .daemon()
                        .start(() -> watch(inspect));
    }

    /**
     * Starts enforcing the limits for a compilation.
     *
     * @param loads whether a function library is loaded, which also runs its top-level code
     */
    synchronized void startCompiling(boolean loads) {
        start(null);
        isLoading = loads;
    }

    /** Starts enforcing the limits for a run. The invocation is null for a compilation. */
    synchronized void start(Interpreter.@Nullable Invocation started) {
        invocation = started;
        isLoading = false;
        long startBytes = usedBytes();
        settledBytes = Math.min(settledBytes, startBytes);
        ceilingBytes = startBytes + memoryBytes;
        collectAtBytes = startBytes + memoryBytes / 2;
        startNanos = System.nanoTime();
        running = main;
    }

    /**
     * Ends a run, and collects garbage if needed. The caller must have released the run's Lua
     * values.
     */
    void finish() {
        boolean aborted;
        synchronized (this) {
            running = 0;
            invocation = null;
            interruptedNanos = 0;
            aborted = failure != null && !Postponed.isRetried(failure);
            failure = null;
            clearHook(main);
        }
        ceilingBytes = UNLIMITED;
        collectAtBytes = UNLIMITED;
        // Bound the leftover garbage: the next run's limit is relative to the heap size at its
        // start, so garbage would raise that limit. A large heap is collected less often.
        long garbageMax = Math.max(Math.min(GARBAGE_BYTES_MAX, memoryBytes / 4), settledBytes / 2);
        if (aborted || usedBytes() - settledBytes > garbageMax) {
            collectFully();
            settledBytes = usedBytes();
        }
    }

    /** Records which Lua thread executes from now on. */
    synchronized void switchTo(long thread) {
        running = thread;
    }

    /** Installs the allocator that enforces the memory limit, before Lua code runs. */
    void enterLua() {
        Native.call(Api.SETALLOCF, main, limitedAllocator, 0);
    }

    /**
     * Installs Lua's default allocator before Java code runs, whose allocations must not be
     * refused.
     */
    void enterJava() {
        Native.call(Api.SETALLOCF, main, defaultAllocator.address(), 0);
    }

    /** Ends the run with a failure, unless it already has one. */
    synchronized void abort(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
        int always = Api.ON_CALL | Api.ON_RETURN | Api.ON_COUNT;
        Native.call(Api.SETHOOK, running, Api.ERROR.address(), always, 1);
    }

    /**
     * Throws the failure of an aborted run, and handles an interruption. Long loops in Java call
     * this.
     */
    void check() {
        Throwable cause = failure;
        if (cause != null) {
            throw Native.unchecked(cause);
        }
        if (interruptedNanos != 0) {
            Objects.requireNonNull(invocation).whileRunning(Duration.ofNanos(interruptedNanos));
            interruptedNanos = 0;
        }
    }

    /** Accounts for memory that Java code is about to allocate in Lua's heap. */
    void charge(long bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes < CHECK_BYTES) {
            return;
        }
        uncheckedBytes = 0;
        check();
        if (usedBytes() + bytes > collectAtBytes) {
            collect();
            if (usedBytes() + bytes > ceilingBytes) {
                throw outOfMemory();
            }
        }
    }

    /**
     * Throws if Lua's whole heap exceeds the memory limit even after a full collection. A run's own
     * limit covers only growth, so retained data could otherwise grow with every run.
     */
    void limitRetained() {
        if (usedBytes() > memoryBytes) {
            collectFully();
            if (usedBytes() > memoryBytes) {
                throw outOfMemory();
            }
        }
    }

    /** Returns an empty buffer for a string that Java code builds for Lua. */
    Output newOutput() {
        return new Output(memoryBytes, this::outOfMemory);
    }

    ScriptException outOfMemory() {
        String limit = "memory limit of " + limits.memoryBytes() + " bytes (--script-memory)";
        return new ScriptException(replyFor(limit), true);
    }

    static ScriptException outOfStack() {
        return exceeded("stack size of the server's thread");
    }

    static ScriptException exceeded(String limit) {
        return new ScriptException(replyFor(limit));
    }

    private static String replyFor(String limit) {
        return "ERR Script exceeded the " + limit + " and had no effects";
    }

    long usedBytes() {
        long kilobytes = (int) Native.call(Api.GC, main, Api.GC_KILOBYTES);
        return (kilobytes << 10) + (int) Native.call(Api.GC, main, Api.GC_REMAINDER);
    }

    void collect() {
        Native.enter(Api.GC, main, Api.GC_COLLECT, 0, 0);
        long live = usedBytes();
        long step = Math.max((ceilingBytes - live) / 2, memoryBytes / 32);
        collectAtBytes = Math.min(live + step, ceilingBytes);
    }

    /** Makes Lua raise the value on top of the stack when the current Java function returns. */
    synchronized void raiseOnReturn(long thread) {
        Native.call(Api.SETHOOK, thread, Api.ERROR.address(), Api.ON_RETURN, 0);
    }

    synchronized void clearHook(long thread) {
        Native.call(Api.SETHOOK, thread, 0, 0, 0);
    }

    @Override
    public void close() {
        watchdog.interrupt();
    }

    /**
     * Implements Lua's allocator callback, {@code lua_Alloc}. It refuses to grow the heap beyond
     * the limit, or after an abort.
     */
    long allocate(long context, long block, long oldBytes, long newBytes) {
        try {
            if (newBytes > oldBytes) {
                check();
                long total = usedBytes() + newBytes - oldBytes;
                if (total > ceilingBytes) {
                    throw outOfMemory();
                } else if (total > collectAtBytes) {
                    Native.call(Api.SETHOOK, running, stepHook, Api.ON_COUNT, 1);
                }
            }
            return Native.call(defaultAllocator, context, block, oldBytes, newBytes);
        } catch (Throwable e) {
            abort(e);
            return 0;
        }
    }

    /**
     * A {@code lua_Hook} that runs between two instructions. It collects garbage if a collection is
     * due, and calls {@link #check}.
     */
    long onStep(long thread) {
        try {
            enterJava();
            clearHook(thread);
            if (usedBytes() > collectAtBytes) {
                // Reserve stack space first. During a hook, Lua cuts the function's frame to 20
                // slots above the last value. The collector would then shrink the stack below the
                // function's registers.
                Native.call(Api.CHECKSTACK, thread, REGISTERS_MAX);
                collect();
            }
            check();
        } catch (Throwable e) {
            abort(e);
        }
        enterLua();
        return 0;
    }

    /**
     * Collects garbage repeatedly until a collection frees no more than {@link #CHECK_BYTES}.
     * Repeating is necessary because one collection only halves Lua's string table and
     * concatenation buffer.
     */
    private void collectFully() {
        long before;
        do {
            before = usedBytes();
            collect();
        } while (before - usedBytes() > CHECK_BYTES);
    }

    private ScriptException outOfTime() {
        String limit =
                "time limit of "
                        + TimeUnit.NANOSECONDS.toMillis(limitNanos())
                        + " ms (--script-time)";
        return isLoading
                ? new ScriptException(
                        "ERR FUNCTION LOAD timeout: the library exceeded the " + limit)
                : exceeded(limit);
    }

    private long limitNanos() {
        return invocation == null ? Math.min(timeNanos, COMPILE_NANOS_MAX) : timeNanos;
    }

    /** Aborts or interrupts the current run if that is due. The caller holds the lock. */
    private void inspect() {
        long elapsed = System.nanoTime() - startNanos;
        if (elapsed >= limitNanos()) {
            abort(outOfTime());
        } else if (elapsed >= WATCH_NANOS_MIN && invocation != null) {
            interruptedNanos = elapsed;
            // Do not replace an installed hook: it either raises an error, which must not be lost,
            // or calls check() anyway.
            if ((int) Native.call(Api.GETHOOKMASK, running) == 0) {
                Native.call(Api.SETHOOK, running, stepHook, Api.ON_COUNT, 1);
            }
        }
    }

    private synchronized void watch(Runnable inspect) {
        // The watchdog sleeps for at most the time limit, so it cannot miss the deadline of a
        // script that starts while it sleeps.
        long waitMax = Math.clamp(timeNanos, WATCH_NANOS_MIN, WATCH_NANOS_MAX);
        long wait = WATCH_NANOS_MIN;
        try {
            while (true) {
                if (running != 0) {
                    inspect.run();
                }
                wait = running != 0 ? WATCH_NANOS_MIN : Math.min(2 * wait, waitMax);
                TimeUnit.NANOSECONDS.timedWait(this, wait);
            }
        } catch (InterruptedException _) {
            // close() has interrupted this thread to end it.
        }
    }
}
