package dev.logkv.tests.support;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * A file system wrapper that blocks each fsync of a table until the test permits it. Unsynced data
 * is visible through both the wrapper and the underlying file system.
 */
public final class SlowFileSystem {

    private final Semaphore permits = new Semaphore(0);
    private final Predicate<String> isSlow;
    private final Runnable sync;

    public SlowFileSystem() {
        this.isSlow = name -> name.endsWith(".table");
        this.sync = permits::acquireUninterruptibly;
    }

    /**
     * Creates a wrapper that runs {@code sync} before each fsync instead of waiting for a permit.
     *
     * @param isSlow selects the affected files by name
     */
    public SlowFileSystem(Predicate<String> isSlow, Runnable sync) {
        this.isSlow = isSlow;
        this.sync = sync;
    }

    /** Lets this many waiting or future table syncs proceed. */
    public void permit(int syncs) {
        permits.release(syncs);
    }

    public FileSystem over(FileSystem fast) {
        return Interception.of(
                FileSystem.class,
                (ignored, method, arguments) ->
                        switch (Interception.call(fast, method, arguments)) {
                            case Directory directory -> slow(directory);
                            case null -> null;
                            case Object other -> other;
                        });
    }

    private Directory slow(Directory fast) {
        return Interception.of(
                Directory.class,
                (ignored, method, arguments) ->
                        switch (Interception.call(fast, method, arguments)) {
                            case StoreFile file when isSlow.test(file.name()) -> slow(file);
                            case null -> null;
                            case Object other -> other;
                        });
    }

    private StoreFile slow(StoreFile fast) {
        return Interception.of(
                StoreFile.class,
                (ignored, method, arguments) -> {
                    if (method.getName().equals("fsync")) {
                        sync.run();
                    }
                    return Interception.call(fast, method, arguments);
                });
    }
}
