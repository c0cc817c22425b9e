package dev.logkv.tests.support;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;

/**
 * Simulates a concurrent process deterministically: runs an action just before the nth call to a
 * wrapped file system or its directories.
 */
public final class OtherProcess {

    private final int nth;
    private final Runnable work;
    private int calls;

    /** Schedules {@code work} before call number {@code nth}, counted from 1. */
    public OtherProcess(int nth, Runnable work) {
        this.nth = nth;
        this.work = work;
    }

    /** Returns whether the nth call was reached. */
    public boolean hasRun() {
        return calls >= nth;
    }

    /** Returns the wrapped file system, for the code that is to be interrupted. */
    public FileSystem on(FileSystem fs) {
        return wrap(FileSystem.class, fs);
    }

    private <T> T wrap(Class<T> type, T target) {
        return Interception.of(
                type,
                (ignored, method, arguments) -> {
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
