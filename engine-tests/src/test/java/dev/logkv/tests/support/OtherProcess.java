package dev.logkv.tests.support;

import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;

/**
 * Does its work between two calls of somebody else: right before one call of his to a file system
 * or to a directory, the one with the chosen number.
 */
public final class OtherProcess {

    private final int nth;
    private final Runnable work;
    private int calls;

    /**
     * @param nth counted from 1
     */
    public OtherProcess(int nth, Runnable work) {
        this.nth = nth;
        this.work = work;
    }

    /** Returns whether there was such a call. */
    public boolean hasRun() {
        return calls >= nth;
    }

    /** Returns the file system for the one that is interrupted. */
    public FileSystem on(FileSystem fs) {
        return wrap(FileSystem.class, fs);
    }

    private <T> T wrap(Class<T> type, T target) {
        return Interception.of(
                type,
                (_, method, arguments) -> {
                    if (++calls == nth) {
                        work.run();
                    }
                    Object result = Interception.call(target, method, arguments);
                    return result instanceof Directory directory
                            ? wrap(Directory.class, directory)
                            : result;
                });
    }
}
