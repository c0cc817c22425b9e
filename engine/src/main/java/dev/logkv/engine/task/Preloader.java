package dev.logkv.engine.task;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Initializes the engine's classes in the background, once per class loader.
 *
 * <p>A class whose static initializer has run out of memory stays unusable until the JVM exits.
 * Most classes are first needed by the first flush or compaction, which may come hours later and
 * during a shortage. The resource {@value #LIST} names those whose initializers allocate; a test
 * generates it. Some of them also open files, so the work waits while no file descriptor is free.
 */
public final class Preloader implements Scheduler.Step {

    static final String LIST = "preloaded.txt";

    /** A process that ends sooner is spared the work. */
    private static final long DELAY_MILLIS = 500;

    private static final AtomicBoolean HAS_STARTED = new AtomicBoolean();

    private final BooleanSupplier isDescriptorFree;
    private boolean isDue;

    Preloader(BooleanSupplier isDescriptorFree) {
        this.isDescriptorFree = isDescriptorFree;
    }

    /** Schedules the work on a pool, unless an earlier call has. */
    public static void start(EngineThreads threads, BooleanSupplier isDescriptorFree) {
        if (!HAS_STARTED.get()) {
            new ThreadScheduler("logkv-", threads)
                    .start("preload", new Preloader(isDescriptorFree));
            HAS_STARTED.set(true);
        }
    }

    @Override
    public long run() {
        if (!isDue) {
            isDue = true;
            return DELAY_MILLIS;
        }
        try (InputStream list = Preloader.class.getResourceAsStream(LIST)) {
            OutOfMemory.checkReserve();
            if (!isDescriptorFree.getAsBoolean()) {
                return DELAY_MILLIS;
            }
            if (list != null) {
                new String(list.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .forEach(Preloader::initialize);
            }
        } catch (IOException e) {
            // The application was undeployed.
        } catch (OutOfMemoryError e) {
            return DELAY_MILLIS;
        }
        return Scheduler.DONE;
    }

    private static void initialize(String name) {
        try {
            Class.forName(name);
        } catch (ClassNotFoundException | LinkageError e) {
            // Another JDK, or a jar that was shrunk. The first use reports a real problem.
        }
    }
}
