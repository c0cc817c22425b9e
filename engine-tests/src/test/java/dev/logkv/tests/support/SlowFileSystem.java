package dev.logkv.tests.support;

import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.fs.StoreFile;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * A file system over another one, on which the sync of a table takes as long as the test lets it:
 * each waits for a permit. What is not synced yet is in the page cache of both alike.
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
     * Makes one that does something else before a sync.
     *
     * @param isSlow whether that is so for a file of some name
     */
    public SlowFileSystem(Predicate<String> isSlow, Runnable sync) {
        this.isSlow = isSlow;
        this.sync = sync;
    }

    /** Lets so many syncs of tables end, those that wait first. */
    public void permit(int syncs) {
        permits.release(syncs);
    }

    public FileSystem over(FileSystem fast) {
        return Interception.of(
                FileSystem.class,
                (_, method, arguments) ->
                        switch (Interception.call(fast, method, arguments)) {
                            case Directory directory -> slow(directory);
                            case null -> null;
                            case Object other -> other;
                        });
    }

    private Directory slow(Directory fast) {
        return Interception.of(
                Directory.class,
                (_, method, arguments) ->
                        switch (Interception.call(fast, method, arguments)) {
                            case StoreFile file when isSlow.test(file.name()) -> slow(file);
                            case null -> null;
                            case Object other -> other;
                        });
    }

    private StoreFile slow(StoreFile fast) {
        return Interception.of(
                StoreFile.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("force")) {
                        sync.run();
                    }
                    return Interception.call(fast, method, arguments);
                });
    }
}
