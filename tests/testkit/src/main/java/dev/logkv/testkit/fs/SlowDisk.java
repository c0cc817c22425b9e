package dev.logkv.testkit.fs;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.PositionalReader;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A file system whose page cache a test controls, on top of a real or simulated one. A page of a
 * table or value is resident once a buffered read has loaded it, until {@link #evictAll} or a
 * {@link #missAtRandom random} eviction. Reads of other pages are disk reads, which can be
 * {@linkplain #hold held}. Thread-safe.
 *
 * <p>It reports no memory by default. Memory is then scarce as soon as a store has a table and its
 * compaction task has run, and the block cache is off, so every read of a table asks this class.
 * Only flushed data can miss: call {@code flush()} or {@code compact()}, or use small segments.
 */
public final class SlowDisk {
    private static final int PAGE_BITS = 12;
    private static final long PATIENCE_SECONDS = 60;

    private record Page(Path file, long number) {}

    private final FileSystem fileSystem;
    private final Set<Page> resident = new HashSet<>();
    private SplittableRandom random = new SplittableRandom(0);
    private double missProbability;
    private long memoryBytes;
    private boolean isHolding;
    private int outstanding;
    private long diskReads;
    private final Map<Thread, Long> callsByThread = new HashMap<>();
    private final Map<Thread, Long> readsByThread = new HashMap<>();

    public SlowDisk(FileSystem real) {
        fileSystem =
                proxy(
                        FileSystem.class,
                        (method, arguments) -> {
                            Object result = invoke(real, method, arguments);
                            return result instanceof Directory opened ? wrap(opened) : result;
                        });
    }

    public FileSystem fileSystem() {
        return fileSystem;
    }

    /** Opens a store with real threads and the real clock. */
    public LogKV open(Path path, Options options) {
        return StoreOpener.open(environment(options), path, options);
    }

    /** Like {@link #open}. No background task reads this store's files. */
    public LogKV openReadOnly(Path path, Options options) {
        return StoreOpener.openReadOnly(environment(options), path, options);
    }

    private Environment environment(Options options) {
        return Environment.real(fileSystem, "slow", options);
    }

    /** Sets the machine's memory. The block cache takes at most an eighth of it. */
    public synchronized void memory(long bytes) {
        memoryBytes = bytes;
    }

    /** Makes each residency check evict its range first, with a probability. */
    public synchronized void missAtRandom(long seed, double probability) {
        random = new SplittableRandom(seed);
        missProbability = probability;
    }

    public synchronized void evictAll() {
        resident.clear();
    }

    /** Makes disk reads wait until {@link #release}, including those of compactions. */
    public synchronized void hold() {
        isHolding = true;
    }

    public synchronized void release() {
        isHolding = false;
        notifyAll();
    }

    /** Returns the number of reads that are being held. */
    public synchronized int outstanding() {
        return outstanding;
    }

    /** Waits until at least some reads are being held. Fails after a minute. */
    public synchronized void awaitOutstanding(int count) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (outstanding < count) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                throw new AssertionError(outstanding + " reads are outstanding, not " + count);
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Returns the number of reads so far that had a page that was not resident. */
    public synchronized long diskReads() {
        return diskReads;
    }

    /** Like {@link #diskReads}, for the calling thread. */
    public synchronized long ownDiskReads() {
        return readsByThread.getOrDefault(Thread.currentThread(), 0L);
    }

    /** Returns the calling thread's reads and residency checks: the system calls of a real disk. */
    public synchronized long ownCalls() {
        return callsByThread.getOrDefault(Thread.currentThread(), 0L);
    }

    private Directory wrap(Directory real) {
        return proxy(
                Directory.class,
                (method, arguments) ->
                        switch (method.getName()) {
                            case "memoryBytes" -> memoryBytes();
                            case "isResident" ->
                                    isResident(
                                            real.path().resolve((String) arguments[0]),
                                            (long) arguments[2],
                                            (long) arguments[3]);
                            case "load" ->
                                    read(
                                            real.path().resolve((String) arguments[0]),
                                            (long) arguments[2],
                                            (long) arguments[3],
                                            false);
                            case "openReader" ->
                                    wrap(
                                            real.openReader(
                                                    (String) arguments[0], (boolean) arguments[1]),
                                            real.path().resolve((String) arguments[0]),
                                            (boolean) arguments[1]);
                            default -> invoke(real, method, arguments);
                        });
    }

    private PositionalReader wrap(PositionalReader real, Path file, boolean isDirect) {
        return proxy(
                PositionalReader.class,
                (method, arguments) -> {
                    if (method.getName().equals("read")) {
                        read(file, (long) arguments[0], ((byte[]) arguments[1]).length, isDirect);
                    }
                    return invoke(real, method, arguments);
                });
    }

    private synchronized long memoryBytes() {
        return memoryBytes;
    }

    private synchronized boolean isResident(Path file, long offset, long bytes) {
        callsByThread.merge(Thread.currentThread(), 1L, Long::sum);
        if (missProbability > 0 && random.nextDouble() < missProbability) {
            resident.remove(new Page(file, offset >>> PAGE_BITS));
        }
        return hasAll(file, offset, bytes);
    }

    private boolean hasAll(Path file, long offset, long bytes) {
        return pages(offset, bytes).allMatch(page -> resident.contains(new Page(file, page)));
    }

    /** Returns whether it was a disk read. */
    private synchronized boolean read(Path file, long offset, long bytes, boolean isDirect) {
        callsByThread.merge(Thread.currentThread(), 1L, Long::sum);
        if (!isDirect && hasAll(file, offset, bytes)) {
            return false;
        }
        diskReads++;
        readsByThread.merge(Thread.currentThread(), 1L, Long::sum);
        awaitRelease();
        if (!isDirect) {
            pages(offset, bytes).forEach(page -> resident.add(new Page(file, page)));
        }
        return true;
    }

    /** Like a read call, it ignores interrupts. */
    private synchronized void awaitRelease() {
        boolean isInterrupted = false;
        outstanding++;
        notifyAll();
        while (isHolding) {
            try {
                wait();
            } catch (InterruptedException ignored) {
                isInterrupted = true;
            }
        }
        outstanding--;
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static LongStream pages(long offset, long bytes) {
        return LongStream.rangeClosed(offset >>> PAGE_BITS, (offset + bytes - 1) >> PAGE_BITS);
    }

    @FunctionalInterface
    private interface Handler {
        @Nullable Object call(Method method, Object[] arguments) throws Throwable;
    }

    private static <T> T proxy(Class<T> type, Handler handler) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (ignored, method, arguments) ->
                                handler.call(
                                        method, arguments == null ? new Object[0] : arguments)));
    }

    private static @Nullable Object invoke(Object target, Method method, Object[] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
