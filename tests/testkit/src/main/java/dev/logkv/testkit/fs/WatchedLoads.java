package dev.logkv.testkit.fs;

import dev.logkv.engine.base.fs.Directory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Observes the prefetch requests made through {@link Directory#load}. */
@FunctionalInterface
public interface WatchedLoads {

    /**
     * Called for each requested range.
     *
     * @return true to report that the range was not in memory
     */
    boolean load(long offset, long bytes);

    /** Returns a directory that delegates to another and reports its prefetch requests. */
    static Directory in(Directory real, WatchedLoads loads) {
        return (Directory)
                Proxy.newProxyInstance(
                        Directory.class.getClassLoader(),
                        new Class<?>[] {Directory.class},
                        (ignored, method, arguments) -> {
                            if (method.getName().equals("load")
                                    && loads.load((long) arguments[2], (long) arguments[3])) {
                                return true;
                            }
                            try {
                                return method.invoke(real, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
    }
}
